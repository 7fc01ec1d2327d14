import { join } from 'node:path'
import { killAgent, startAgent } from '../support/hosts/cluster'
import { DEADLINE } from '../support/hosts/eventually'
import type { Host } from '../support/hosts/host'
import { fromPage } from '../support/hosts/manual'
import { Network } from '../support/hosts/network'
import { needs } from '../support/run/needs'
import { ACTIONS } from '../../examples/dashboard/state'
import { event, filledForm, member, withBrowser } from './dashboard'
import { forwardedPort } from './forwarded-port'

const { context, page: built, open } = withBrowser()

const PASSWORD = 'open: ü'
/** The profile `local` notices a failure sooner. */
const ALONE = { retry_join: [], profile: 'local' }

/** Starts nginx on port 8080, with the README's lines for a path. */
async function startNginx(host: Host): Promise<void> {
  const location = fromPage('../examples/dashboard/README.md', /`(location \/serf\/ .+?)`/)
  const folders = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((use) => `${use}_temp_path tmp;`)
  const http = `access_log off; ${folders.join(' ')} server { listen 8080; ${location} }`
  const config = host.write(
    'nginx.conf',
    `user root; pid nginx.pid; error_log error.log; events {} http { ${http} }`,
  )
  // nginx would otherwise write to the machine's log. Only this host sees the mount.
  await host.run(['sh', '-c', '[ ! -d /var/log/nginx ] || mount -t tmpfs logs /var/log/nginx']).succeeded()
  await host.run(['nginx', '-p', host.folder, '-c', config]).succeeded()
}

needs('linux').it.concurrent.each([
  ['directly', 7380, '/'],
  ['behind nginx below a path', 8080, '/serf/'],
])('with a password, every action works %s', async (_, port, path) => {
  await using network = await Network.start(3)
  const [own, pruned, forgotten] = [network.host(1), network.host(2), network.host(3)]
  for (const host of network.hosts) await startAgent(network, host, ALONE)
  const dashboard = own.run([
    process.execPath,
    join(built(), '../serfx-dashboard.js'),
    `--auth-key-file=${own.write('key', own.env['SERF_RPC_AUTH'] ?? '')}`,
    `--password-file=${own.write('password', `${PASSWORD}\n`)}`,
    `--allow=${ACTIONS.join()}`,
  ])
  await dashboard.printed('The dashboard is at')
  if (port === 8080) await startNginx(own)
  using forwarded = await forwardedPort(own, port)
  expect((await context().request.get(`http://${forwarded.address}${path}`)).status()).toBe(401)

  await using page = await open(`http://admin:${encodeURIComponent(PASSWORD)}@${forwarded.address}${path}`)
  page.setDefaultTimeout(DEADLINE)
  page.on('dialog', (question) => void question.accept())
  const click = (name: string) => page.getByRole('button', { name, exact: true }).click()
  await member(page, own.name).waitFor()

  await (
    await filledForm(page, 'Join', { 'Gossip addresses': `${pruned.address} ${forgotten.address}` })
  ).click()
  for (const { name } of [pruned, forgotten]) await member(page, name).waitFor()
  await (await filledForm(page, 'Event', { Event: 'deploy' })).click()
  await event(page, 'deploy').waitFor()
  await (await filledForm(page, 'Query', { Query: 'uptime', Seconds: '1' })).click()
  await event(page, 'uptime').waitFor()

  await killAgent(pruned)
  await member(page, pruned.name, 'failed').locator('summary').click()
  await click('Force leave')
  await member(page, pruned.name, 'left').waitFor()
  await click('Prune')
  await member(page, pruned.name, 'left').waitFor({ state: 'detached' })

  for (const host of [forgotten, own]) await killAgent(host)
  const agent = await startAgent(network, own, ALONE)
  await member(page, forgotten.name, 'unknown').locator('summary').click()
  await click('Dismiss')
  await member(page, forgotten.name, 'unknown').waitFor({ state: 'detached' })

  await (await filledForm(page, 'Leave')).click()
  await page.getByText(`${own.name} has left the cluster.`).waitFor()
  expect(await agent.ended()).toBe(0)
})

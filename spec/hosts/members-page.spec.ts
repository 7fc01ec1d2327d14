import { startCluster } from '../support/hosts/cluster'
import { eventually, SPEC_TIMEOUT } from '../support/hosts/eventually'
import { fromManual } from '../support/hosts/manual'
import { startNginx } from '../support/hosts/nginx'
import { needs } from '../support/run/needs'

jest.setTimeout(SPEC_TIMEOUT)

const SERVICE = `
  import { createServer } from 'node:http'
  import { sendMembers } from './serf.mjs'
  createServer((request, response) => sendMembers(response)).listen(8080, () => console.log('listening'))`

const PAGE = `
  const { headers, body } = await fetch('http://127.0.0.1:8080/members')
  console.log(headers.get('cache-control'))
  for await (const bytes of body) process.stdout.write(bytes)`

needs('linux').it('behind nginx, the page of members gets the members, and then a change', async () => {
  await using network = await startCluster(2, {
    config: ({ number }) => ({ tags: number === 1 ? { role: 'web', port: '8080' } : {} }),
  })
  const [web, proxy] = [network.host(1), network.host(2)]
  web.write('serf.mjs', fromManual('serf.js'))
  await web.node(SERVICE).printed('listening')
  await startNginx(proxy, [web])
  const page = proxy.node(PAGE)
  await page.printed(web.name)
  expect(page.lines[0]).toBe('no-cache, no-transform')
  await web.serf('tags', '-set', 'version=build-2').succeeded()
  await page.printed('build-2')
})

needs('linux').it('without the RPC auth key, serf.js logs the reason, and does not send it', async () => {
  await using network = await startCluster(1)
  const web = network.host(1)
  web.write('serf.mjs', fromManual('serf.js'))
  const service = web.node(SERVICE, { SERF_RPC_AUTH: '' })
  await service.printed('listening')
  const page = web.run(['curl', '-s', 'http://127.0.0.1:8080/members'])
  expect(await page.ended()).not.toBe(0)
  expect(page.stdout).toBe('')
  await eventually(() => expect(service.stderr).toMatch(/^.*SERF_RPC_AUTH.*\n$/))
  expect(service.status).toBeUndefined()
})

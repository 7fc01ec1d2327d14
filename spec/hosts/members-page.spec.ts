import { buildSync } from 'esbuild'
import { join } from 'node:path'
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
  await proxy.serf('leave').succeeded()
  await page.printed(`{"name":"${proxy.name}","status":"left"}`)
  expect(page.stdout).not.toMatch(/addr|tags|port/)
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

/** The login for `/gone` lasts until the browser has left. The service prints the path for each write. */
const SERVICE_WITH_LOGIN = `
  import { once } from 'node:events'
  import { createServer } from 'node:http'
  import { sendMembers } from './serf.mjs'
  createServer(async ({ url }, response) => {
    const write = response.write.bind(response)
    response.write = (text) => (console.log('writes', url), write(text))
    console.log('checks', url)
    if (url === '/gone') await once(response, 'close')
    sendMembers(response)
    console.log('accepts', url)
  }).listen(8080, () => console.log('listening'))`

needs('linux').it('sendMembers ignores a response that has already closed', async () => {
  await using network = await startCluster(1)
  const web = network.host(1)
  web.write('serf.mjs', fromManual('serf.js'))
  const service = web.node(SERVICE_WITH_LOGIN)
  await service.printed('listening')
  const browser = web.run(['curl', '-s', 'http://127.0.0.1:8080/gone'])
  await service.printed('checks /gone')
  browser.signal('SIGKILL')
  await service.printed('accepts /gone')

  // An earlier subscriber would get the members before this page.
  web.node(PAGE)
  await service.printed('writes /members')
  expect(service.lines).not.toContain('writes /gone')
})

// Next.js 16 neither reads nor cancels the body of a closed response (server/pipe-readable.js, `pipeToNodeResponse`).
needs('linux').it(
  'the route for Next.js only follows the members if its browser is still there',
  async () => {
    await using network = await startCluster(1)
    const web = network.host(1)
    web.write('serf.ts', fromManual('serf.ts'))
    const entryPoints = [web.write('app/members/route.ts', fromManual('route.ts'))]
    const outfile = join(web.folder, 'route.mjs')
    buildSync({ entryPoints, outfile, bundle: true, format: 'esm', packages: 'external' })
    const program = web.node(`
    import { GET } from './route.mjs'
    GET(new Request('http://127.0.0.1/members', { signal: AbortSignal.abort() }))
    for await (const bytes of GET(new Request('http://127.0.0.1/members')).body) {
      process.stdout.write(bytes)
      break
    }`)
    // A subscription that is left over would keep the program running.
    expect((await program.succeeded())[0]).toBe(`data: [{"name":"${web.name}","status":"alive"}]`)
  },
)

import type { Host } from './host'
import { fromManual, replaced } from './manual'

/** What the manual's program needs of Express, which only scripts/try-web-services.mjs installs. */
const EXPRESS = `
  import { createServer } from 'node:http'
  const routes = {}
  const server = createServer((request, response) => routes[request.url](request, response))
  export default () => ({ get: (path, route) => (routes[path] = route), listen: (...args) => server.listen(...args) })`

/** Saves the manual's Express service with more code at its end, and returns its path. */
export function saveExpressService(host: Host, more = '', edit = (code: string) => code): string {
  host.write('package.json', '{ "type": "module" }')
  host.write('serf.js', fromManual('serf.js'))
  host.write('express.js', EXPRESS)
  const main = replaced(fromManual('express.mjs'), "'express'", "'./express.js'")
  return host.write('main.mjs', edit(main + more))
}

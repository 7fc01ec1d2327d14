import { isIP } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import { serveStatic } from '@hono/node-server/serve-static'
import { Hono } from 'hono'
import { compress } from 'hono/compress'
import { secureHeaders } from 'hono/secure-headers'
import { isAlone } from '../state'
import { actions } from './actions'
import type { Cluster } from './cluster'
import type { DashboardOptions } from './dashboard'
import { metrics } from './metrics'

/** How long the server waits before it answers a page, which then asks again, in ms. */
const PAUSE = 500
/** A page that has not asked for this long counts as closed, in ms. */
const CLOSED_AFTER = 5_000

/** All that is served. */
export function createApp(cluster: Cluster, { agent, listen, hosts, page }: DashboardOptions): Hono {
  const app = new Hono()
  const names = new Set(['localhost', ...[listen.host, ...hosts].map((host) => host.toLowerCase())])
  app.use(compress(), securityHeaders)
  app.use(async (context, next) => {
    context.header('Cache-Control', 'no-cache')
    // An attacker can let a name of their own resolve to this machine. Their page could then read ours (DNS rebinding).
    const { hostname } = new URL(context.req.url)
    if (names.has(hostname) || isIP(hostname.replace(/^\[|\]$/g, '')) !== 0) return next()
    return context.json({ error: `this name is not known: start the dashboard with --host ${hostname}` }, 421)
  })

  /** When each open page last asked, by the number that it gave itself. */
  const pages = new Map<string, number>()
  app.get('/state', async (context) => {
    const { since, page } = context.req.query()
    if (page !== undefined) pages.set(page, Date.now())
    // The server waits, because browsers slow down the timers of a page in the background.
    if (since !== '0') await delay(PAUSE)
    return context.json(cluster.since(Number(since)))
  })
  app.get('/healthz', (context) => {
    const { connection, agents, health, members, events } = cluster.state
    const ready = connection.status === 'ready'
    const gaps = events
      .filter(({ type }) => type === 'gap')
      .map(({ names: [reason], at }) => ({ reason, at }))
      .reverse()
    return context.json(
      {
        agents: agents.map(({ address }) => address),
        ...connection,
        alone: ready && isAlone(members),
        gaps,
        gapCount: gaps.length,
        stats: (ready && health) || null,
      },
      ready ? 200 : 503,
    )
  })
  app.get('/metrics', (context) => {
    for (const [page, at] of pages) if (at < Date.now() - CLOSED_AFTER) pages.delete(page)
    context.header('Content-Type', 'text/plain; version=0.0.4; charset=utf-8')
    return context.body(metrics(cluster, pages.size))
  })
  app.route('/', actions(cluster, agent.authKey ?? ''))
  app.use(serveStatic({ root: page }))
  return app
}

/** The page loads only from this server. Only lit-html turns text into markup. */
const securityHeaders = secureHeaders({
  contentSecurityPolicy: {
    defaultSrc: ["'none'"],
    scriptSrc: ["'self'"],
    styleSrc: ["'self'"],
    imgSrc: ["'self'"],
    connectSrc: ["'self'"],
    baseUri: ["'none'"],
    formAction: ["'none'"],
    frameAncestors: ["'none'"],
    requireTrustedTypesFor: ["'script'"],
    trustedTypes: ['lit-html'],
  },
  // Only a proxy in front of the dashboard knows whether browsers must use HTTPS.
  strictTransportSecurity: false,
})

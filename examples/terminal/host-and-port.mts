import { isIPv6 } from 'node:net'

/** Joins a host and a port as Serf does. An IPv6 address gets brackets, because it has colons itself. */
export const hostAndPort = (host: string, port: number): string =>
  `${isIPv6(host) ? `[${host}]` : host}:${port}`

import { EXPECTED, READERS } from './checksum.mjs'

const KIB = 1024

/**
 * Each case has the requests that a client makes, and the `data` that the server prepares for them. `perRequest` is the
 * number of units in the answer to one request, if it is not 1. Clients read each payload as text, unless `reads` names
 * another of the `READERS`. `moreClients` only run in that case.
 */
export const CASES = [
  {
    name: 'stream',
    title: '200,000 user events of one stream, JSON of 64 bytes',
    unit: 'event',
    workload: 'stream',
    data: { events: 200_000, payload: { size: 64 } },
  },
  {
    name: 'stream-256',
    title: 'The same, JSON of 256 bytes',
    unit: 'event',
    workload: 'stream',
    data: { events: 200_000, payload: { size: 256 } },
  },
  {
    name: 'stream-binary',
    title: 'The same, binary payloads of 64 bytes',
    unit: 'event',
    workload: 'stream',
    data: { events: 200_000, payload: { size: 64, isBinary: true } },
    reads: 'bytes',
  },
  {
    name: 'stream-parse',
    title: 'The same, JSON of 64 bytes that is checked with a schema of zod',
    unit: 'event',
    workload: 'stream',
    data: { events: 200_000, payload: { size: 64 } },
    reads: 'data',
    moreClients: ['serfx-by-hand'],
  },
  {
    name: 'unary-1',
    title: 'One-reply commands, 1 in flight',
    unit: 'command',
    workload: 'unary',
    count: 5000,
  },
  {
    name: 'unary-64',
    title: 'One-reply commands, 64 in flight, the first 20,000 of a process',
    unit: 'command',
    workload: 'unary',
    count: 20_000,
    inFlight: 64,
  },
  {
    name: 'unary-64-long',
    title: 'One-reply commands, 64 in flight, 300,000 of them',
    unit: 'command',
    workload: 'unary',
    count: 300_000,
    inFlight: 64,
  },
  {
    name: 'members',
    title: 'Lists of 10,000 members in pieces of 4 KiB',
    unit: 'list',
    workload: 'members',
    count: 20,
    data: { members: 10_000, piece: 4 * KIB },
  },
  {
    name: 'query',
    title: 'Queries with 5,000 responses, one after another, JSON of 32 bytes',
    unit: 'response',
    workload: 'query',
    count: 20,
    data: { responses: 5000, payload: { size: 32 } },
    perRequest: 5000,
  },
  {
    name: 'query-256',
    title: 'The same, JSON of 256 bytes',
    unit: 'response',
    workload: 'query',
    count: 20,
    data: { responses: 5000, payload: { size: 256 } },
    perRequest: 5000,
  },
]

export function caseNamed(name) {
  const found = CASES.find((candidate) => candidate.name === name)
  if (found) return found
  throw new Error(`no case ${name}; there are ${CASES.map((candidate) => candidate.name).join(', ')}`)
}

/** The argument of a driver, which starts no request after `seconds`. */
export function taskOf({ workload, count, inFlight = 1, data = {}, reads = 'text' }, { port }, seconds = 5) {
  const records = { stream: data.events, members: data.members, query: data.responses }[workload]
  const expected = EXPECTED[workload]?.(records, data.payload, READERS[reads])
  return { port, workload, count, inFlight, reads, seconds, expected }
}

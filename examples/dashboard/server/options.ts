import { readFileSync } from 'node:fs'
import { parseArgs } from 'node:util'
import { addressOf } from '../../../lib/support/address'
import { agentAddress } from '../../../lib/connection/connection-options'
import { type Action, ACTIONS } from '../state'
import type { DashboardOptions } from './dashboard'
import { messageOf } from './message-of'

export { addressOf }

/** What a page may do with the demo cluster. */
const DEMO_ACTIONS = 'query,event'

/** Where a dashboard serves by default. */
export const DEFAULT_LISTEN = '127.0.0.1:7380'

export const USAGE = `serfx-dashboard [options]

  --agent HOST:PORT      the RPC address of an agent; repeat it for failover (default: a demo cluster)
  --auth-key-file FILE   a file with the rpc_auth of the agents
  --allow ACTIONS        what the page may do: ${ACTIONS.join(',')}
                         (default: nothing, or ${DEMO_ACTIONS} with the demo cluster)
  --listen HOST:PORT     the address of the page; everyone who can reach it sees the cluster (default: ${DEFAULT_LISTEN})
  --host NAME            a host name besides localhost under which browsers open the page; can be repeated`

/** Reads the command line. Without agents, it is for the demo cluster. Throws an error that says what is wrong. */
export function readOptions(args: readonly string[]): Omit<DashboardOptions, 'page' | 'history'> {
  const { agent, 'auth-key-file': keyFile, allow, listen, host } = valuesOf(args)
  if (keyFile !== undefined && agent.length === 0) throw new Error('--auth-key-file needs --agent')
  return {
    agent: {
      addresses: agent.map((text) => addressOf(agentAddress(withoutScheme(text), '--agent'))),
      authKey: keyFile === undefined ? undefined : readKey(keyFile),
    },
    listen: readListen(listen),
    allow: readActions(allow ?? (agent.length === 0 ? DEMO_ACTIONS : '')),
    hosts: host.map(readName),
  }
}

function valuesOf(args: readonly string[]) {
  try {
    return parseArgs({
      args: [...args],
      options: {
        agent: { type: 'string', multiple: true, default: [] },
        'auth-key-file': { type: 'string' },
        allow: { type: 'string' },
        listen: { type: 'string', default: DEFAULT_LISTEN },
        host: { type: 'string', multiple: true, default: [] },
      },
    }).values
  } catch (error) {
    throw new Error(`${messageOf(error)}\n\n${USAGE}`)
  }
}

/** An address may be copied from a browser or a configuration. */
const withoutScheme = (text: string): string => text.trim().replace(/^\w+:\/\/|\/$/g, '')

export interface ListenAddress {
  host: string
  /** 0: any free one. */
  port: number
}

function readListen(text: string): ListenAddress {
  const [, bracketed, plain, port] = /^(?:\[(.+)\]|([^:\s/]+)):(\d{1,5})$/.exec(withoutScheme(text)) ?? []
  const host = bracketed ?? plain
  if (host !== undefined && Number(port) <= 65_535) return { host, port: Number(port) }
  throw new Error(`--listen must be HOST:PORT, as in ${DEFAULT_LISTEN}, not ${JSON.stringify(text)}`)
}

function readName(text: string): string {
  if (/^[^\s:/]+$/.test(text)) return text
  throw new Error(`--host must be a name without a port, as in dash.example.org, not ${JSON.stringify(text)}`)
}

/** Windows PowerShell writes files in UTF-16. */
function readKey(file: string): string {
  const content = readFileSync(file)
  const encoding = { 0xff: 'utf-16le', 0xfe: 'utf-16be' }[content[0] ?? 0] ?? 'utf-8'
  const key = new TextDecoder(encoding).decode(content).trim()
  if (key !== '' && !/[\r\n]/.test(key)) return key
  throw new Error(`--auth-key-file: ${file} must hold the rpc_auth of the agents, and nothing else`)
}

const readActions = (text: string): Action[] =>
  text
    .split(',')
    .map((word) => word.trim().toLowerCase())
    .filter((word) => word !== '')
    .map((word) => {
      const action = ACTIONS.find((known) => known === word)
      if (action) return action
      throw new Error(`--allow takes ${ACTIONS.join(', ')}, not ${JSON.stringify(word)}`)
    })

/** The commands of the keyring, which every member carries out. */
import { checkNonEmpty } from '../../support/arguments'
import type { Call } from '../call'
import { callOf } from '../commands'
import { recordReader } from '../record'
import { integer, mapOf, string } from '../values'

/** The answers of all nodes to a keyring command. */
export interface KeyReport {
  /** How many nodes hold each key (base64). Empty for all commands but `listKeys`. */
  keys: Record<string, number>
  /**
   * The error messages by node. If `listKeys` succeeds and a node has a message here, that node had too many keys for
   * one answer, and `keys` is incomplete.
   * Source: serf 0.11.0, serf/internal_query.go, `keyListResponseWithCorrectSize`.
   */
  messages: Record<string, string>
  /** How many nodes reported a failure. */
  numErr: number
  /** How many nodes were asked. */
  numNodes: number
  /** How many nodes answered. */
  numResp: number
}

const readKeyReport = recordReader<KeyReport>(
  () => ({ keys: {}, messages: {}, numErr: 0, numNodes: 0, numResp: 0 }),
  {
    Keys: ['keys', mapOf(integer)],
    Messages: ['messages', mapOf(string)],
    NumErr: ['numErr', integer],
    NumNodes: ['numNodes', integer],
    NumResp: ['numResp', integer],
  },
)

export const keyCall = (command: 'install-key' | 'use-key' | 'remove-key', key: string): Call<KeyReport> =>
  callOf(command, { body: { Key: checkNonEmpty(key, 'a key') }, read: readKeyReport })

export const listKeysCall = (): Call<KeyReport> => callOf('list-keys', { read: readKeyReport })

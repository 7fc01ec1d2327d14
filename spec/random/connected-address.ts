import type { Client } from '../../lib/client/client'
import type { SharedConnection } from '../../lib/client/reconnecting/shared-connection'

/**
 * The address of a client's shared connection, from a private field. Only the trace of a command makes it public,
 * but the sequences must not send extra commands.
 */
export function connectedAddress(client: Client): string | undefined {
  const key = Object.getOwnPropertySymbols(client).find(({ description }) => description === 'parts')
  if (!key) throw new Error('Client no longer keeps its fields under the symbol `parts`')
  const { connection } = Reflect.get(client, key) as { connection: SharedConnection }
  return connection.channel?.address
}

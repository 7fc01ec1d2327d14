import type { CommandName } from '../../protocol/commands'
import type { RpcHandler } from './rpc-handler'
import { connectionCommands } from './connection'
import { eventCommands } from './events'
import { keyCommands } from './keys'
import { memberCommands } from './members'
import { queryCommands } from './queries'

/** The agent's side of each command. */
export const RPC_HANDLERS: Readonly<Record<CommandName, RpcHandler>> = {
  ...connectionCommands,
  ...memberCommands,
  ...eventCommands,
  ...queryCommands,
  ...keyCommands,
}

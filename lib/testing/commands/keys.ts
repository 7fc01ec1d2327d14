import { isBase64, KEY_CHANGES } from '../cluster/keys'
import { type RpcHandler, rpcHandler, type RpcContext } from './rpc-handler'

export const keyCommands = {
  'install-key': keyCommand('install-key'),
  'use-key': keyCommand('use-key'),
  'remove-key': keyCommand('remove-key'),
  'list-keys': {
    run: (context: RpcContext) => {
      const { alive, keys } = context.agent.visibleCluster
      const failure = keys.length === 0 ? 'Keyring is empty (encryption not enabled)' : undefined
      replyWithReport(context, failure, Object.fromEntries(keys.map((key) => [key, alive.length])))
    },
  },
}

function keyCommand(name: keyof typeof KEY_CHANGES): RpcHandler {
  return rpcHandler({ Key: '' }, (context, { Key }) => {
    const { visibleCluster } = context.agent
    if (!isBase64(Key)) {
      const place = Math.max(Key.search(/[^A-Za-z0-9+/]/), 0)
      const body = { Keys: null, Messages: {}, NumErr: 0, NumNodes: 0, NumResp: 0 }
      context.reply(`illegal base64 data at input byte ${place}`, body)
      return
    }
    const isEncrypted = visibleCluster.keys.length > 0
    const keysOrFailure = isEncrypted
      ? KEY_CHANGES[name](visibleCluster.keys, Key)
      : 'No keyring to modify (encryption not enabled)'
    const failure = typeof keysOrFailure === 'string' ? keysOrFailure : undefined
    if (typeof keysOrFailure !== 'string') visibleCluster.keys = keysOrFailure
    replyWithReport(context, failure)
  })
}

/** Replies to a keyring command as if all nodes had succeeded, or had reported the same failure. */
function replyWithReport(
  { agent, reply }: RpcContext,
  failure: string | undefined,
  keys: Readonly<Record<string, number>> | null = null,
): void {
  const nodes = agent.visibleCluster.alive.map(({ name }) => name)
  const failed = failure === undefined ? [] : nodes
  reply(failure === undefined ? '' : `${failed.length}/${nodes.length} nodes reported failure`, {
    Keys: keys,
    Messages: Object.fromEntries(failed.map((name) => [name, failure ?? ''])),
    NumErr: failed.length,
    NumNodes: nodes.length,
    NumResp: nodes.length,
  })
}

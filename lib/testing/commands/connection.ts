import { rpcHandler, ZERO, type RpcContext } from './rpc-handler'

export const connectionCommands = {
  handshake: rpcHandler({ Version: ZERO }, ({ client, reply }, { Version }) => {
    if (Version !== 1) reply('Unsupported IPC version')
    else if (client.handshaken) reply('Handshake already performed')
    else {
      client.handshaken = true
      reply('')
    }
  }),

  auth: rpcHandler({ AuthKey: '' }, ({ agent, client, reply }, { AuthKey }) => {
    if (AuthKey !== agent.options.authKey) reply('Invalid authentication token')
    else {
      client.authenticated = true
      reply('')
    }
  }),

  /** Metrics that a TestAgent does not have are 0 or 1. */
  stats: {
    run: ({ agent, reply }: RpcContext) => {
      const { visibleCluster, members, name, self } = agent
      const count = (status: string) => String(members.filter((member) => member.status === status).length)
      reply('', {
        agent: { name },
        event_handlers: {},
        runtime: {
          arch: 'amd64',
          cpu_count: '1',
          goroutines: '1',
          max_procs: '1',
          os: 'linux',
          version: 'go1',
        },
        serf: {
          coordinate_resets: '0',
          encrypted: String(visibleCluster.keys.length > 0),
          event_queue: '0',
          event_time: String(visibleCluster.eventTime),
          failed: count('failed'),
          health_score: '0',
          intent_queue: '0',
          left: count('left'),
          member_time: '1',
          members: String(members.length),
          query_queue: '0',
          query_time: String(visibleCluster.queryTime),
        },
        tags: self.tags,
      })
    },
  },
}

import { concat, EMPTY, filter, map, type Observable, Subject, take, takeUntil } from 'rxjs'
import { LOG_LEVELS } from '../../protocol/calls/agent'
import type { WireValue } from '../../protocol/writer'
import { accepts, eventRecord, isEventFilter } from '../cluster/events'
import { logLine } from '../cluster/log'
import { rpcHandler, ZERO, NO_PAYLOAD, type RpcContext } from './rpc-handler'

export const eventCommands = {
  event: rpcHandler(
    { Name: '', Payload: NO_PAYLOAD, Coalesce: false },
    ({ agent, reply }, { Name, Payload, Coalesce }) => {
      agent.log.write('debug', `agent: Requesting user event send: ${Name}`)
      const error = agent.fire(Name, Payload, Coalesce)
      reply(error ?? '')
    },
  ),

  stream: rpcHandler({ Type: '' }, (context, { Type }) => {
    const { agent, client, seq, reply } = context
    const eventFilter = Type === '' ? '*' : Type
    if (!isEventFilter(eventFilter)) {
      reply('Invalid event filter')
      return
    }
    if (client.streams.has(seq)) {
      reply('Stream with given sequence exists')
      return
    }
    reply('')
    const record$ = agent.events$.pipe(
      filter(({ type, name }) => accepts(eventFilter, type, name)),
      filter(() => {
        const { isBehind } = client
        if (isBehind) agent.log.write('warn', `agent.ipc: Dropping event to ipc.client: ${client.address}`)
        return !isBehind
      }),
      map((event) => {
        if (event.type === 'query') client.queries.push(event)
        return eventRecord(event, client.queries.length)
      }),
    )
    sendRecords(context, record$, eventFilter)
  }),

  monitor: rpcHandler({ LogLevel: '' }, (context, { LogLevel }) => {
    const { agent, client, reply } = context
    const lowest = LOG_LEVELS.findIndex((level) => level === LogLevel.toLowerCase())
    const hasMonitor = [...client.streams.values()].some((stream) => stream.filter === undefined)
    if (lowest < 0) reply(`Unknown log level: ${LogLevel.toUpperCase()}`)
    else if (hasMonitor) reply('Monitor already exists')
    else {
      reply('')
      const entry$ = agent.log.entry$.pipe(filter(({ level }) => LOG_LEVELS.indexOf(level) >= lowest))
      sendRecords(context, entry$.pipe(map((entry) => ({ Log: logLine(entry) }))))
    }
  }),

  /** Ends a stream or a monitor. */
  stop: rpcHandler({ Stop: ZERO }, ({ client, reply }, { Stop }) => {
    client.streams.get(Stop)?.stop$.next()
    client.streams.delete(Stop)
    reply('')
  }),
}

/** Sends records until `stop` or the end of the connection. */
function sendRecords(
  { agent, client, seq, reply }: RpcContext,
  record$: Observable<WireValue>,
  eventFilter?: string,
): void {
  const stop$ = new Subject<void>()
  client.streams.set(seq, { filter: eventFilter, stop$ })
  agent.streamOpened$.next()
  // A real agent may send a few more events after its reply to `stop`.
  const afterStop$ = eventFilter === undefined ? EMPTY : record$.pipe(take(agent.options.recordsAfterStop))
  concat(record$.pipe(takeUntil(stop$)), afterStop$)
    .pipe(takeUntil(client.closed$))
    .subscribe((record) => reply('', record))
}

import { catchError, defer, EMPTY, filter, type Observable, throttle } from 'rxjs'
import type { Run } from '../../protocol/call'
import { monitorCall } from '../../protocol/calls/agent'
import { after$, type Clock } from '../../support/clock'

/** A dropped event is reported at once. All that are dropped in the next 1,000 ms are reported together, as one gap. */
const BURST = 1_000
/** A monitor begins with the old lines of the log, which arrive within this many ms. Source: agent/log_writer.go. */
const BACKLOG = 1_000

/**
 * Emits when the agent's log says that it has dropped events for any of its clients. The log names the client by its
 * port, but a proxy may have changed that. Source: serf 0.9.4, agent/ipc_event_stream.go.
 */
export const dropsInLog = (run: Run, clock: Clock): Observable<unknown> =>
  defer(() => {
    let sentAt = 0
    const isNew = (line: string): boolean => clock.now() - sentAt > BACKLOG || isOfThisMoment(line)
    return run({ ...monitorCall('warn'), onSent: () => (sentAt = clock.now()) }).pipe(
      catchError(() => EMPTY),
      filter((line) => line.includes('Dropping event to ipc.client') && isNew(line)),
      throttle(() => after$(BURST, clock), { leading: true, trailing: true }),
    )
  })

/**
 * A line begins with `2026/11/24 03:09:49`, usually in our time zone or in UTC. That alone cannot decide which lines
 * are old, because the agent may be in any zone.
 */
function isOfThisMoment(line: string): boolean {
  const time = line.slice(0, 19)
  return [time, `${time} UTC`].some((each) => Math.abs(Date.now() - Date.parse(each)) < 1_500)
}

import { ReplaySubject } from 'rxjs'
import type { MemberEventType } from '../../events/event'
import type { Member } from '../../members/member'
import type { LogLevel } from '../../protocol/calls/agent'
import type { AgentEvent } from './events'

/** How many earlier lines a new monitor gets. */
const KEPT_LINES = 512

/** Source of the lines about members: serf 0.9.4, serf/serf.go. */
const MEMBER_LINES: Readonly<Record<MemberEventType, (member: Member) => string>> = {
  'member-join': ({ name, addr }) => `EventMemberJoin: ${name} ${addr}`,
  'member-leave': ({ name, addr }) => `EventMemberLeave: ${name} ${addr}`,
  'member-failed': ({ name, addr }) => `EventMemberFailed: ${name} ${addr}`,
  'member-update': ({ name }) => `EventMemberUpdate: ${name}`,
  'member-reap': ({ name }) => `EventMemberReap: ${name}`,
}

export interface LogEntry {
  readonly time: number
  readonly level: LogLevel
  readonly text: string
}

/** The log of an agent since its start. */
export class AgentLog {
  readonly entry$ = new ReplaySubject<LogEntry>(KEPT_LINES)

  write(level: LogLevel, text: string): void {
    this.entry$.next({ time: Date.now(), level, text })
  }

  memberChanged(type: MemberEventType, member: Member): void {
    this.write('info', `serf: ${MEMBER_LINES[type](member)}`)
  }

  /** Source: serf 0.9.4, cmd/serf/command/agent/agent.go, `eventLoop`. */
  eventReceived(event: AgentEvent): void {
    const title =
      'members' in event ? event.type : `${event.type === 'user' ? 'user-event' : 'query'}: ${event.name}`
    this.write('info', `agent: Received event: ${title}`)
  }
}

/** Every event is logged, but few tests read the log. So an entry becomes a line only for a monitor. */
export function logLine({ time, level, text }: LogEntry): string {
  const date = new Date(time).toISOString().slice(0, 19).replaceAll('-', '/').replace('T', ' ')
  return `${date} [${level.toUpperCase()}] ${text}`
}

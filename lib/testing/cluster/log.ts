import { ReplaySubject } from 'rxjs'
import type { LogLevel } from '../../protocol/calls/agent'

/** How many earlier lines a new monitor gets. */
const KEPT_LINES = 512

/** The log of an agent since its start. */
export class AgentLog {
  readonly line$ = new ReplaySubject<{ level: LogLevel; line: string }>(KEPT_LINES)

  write(level: LogLevel, text: string): void {
    const time = new Date().toISOString().slice(0, 19).replaceAll('-', '/').replace('T', ' ')
    this.line$.next({ level, line: `${time} [${level.toUpperCase()}] ${text}` })
  }
}

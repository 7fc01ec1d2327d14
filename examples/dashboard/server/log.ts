import { type Health, LOG_LEVELS, type LogLine } from '../state'

/** As in `2026/11/24 03:09:49 [WARN] agent.ipc: …`. */
export const levelOf = (line: string): LogLine['level'] =>
  LOG_LEVELS.find((level) => line.includes(`[${level.toUpperCase()}`)) ?? 'info'

/**
 * Finds out when the agent started. Only its log says so, of which the agent keeps the last 512 lines. The log may use
 * another time zone, so the time of the start is compared with that of the newest line. That line was written just now,
 * because it reports our connection.
 */
export function startedIn(lines: readonly string[]): Health['started'] {
  const start = lines.findLast((line) => line.endsWith('[INFO] agent: Serf agent starting'))
  const age = timeOf(lines.at(-1)) - timeOf(start ?? lines[0])
  return Number.isNaN(age) ? undefined : { since: Date.now() - age, earlier: start === undefined }
}

/** Each line begins as in `2026/11/24 03:09:49`. */
const timeOf = (line = ''): number =>
  Date.parse(`${line.slice(0, 10).replaceAll('/', '-')}T${line.slice(11, 19)}Z`)

/** What a visit to the agent's log adds to the visit before it. */
export interface NewLines {
  lines: readonly string[]
  /** Whether no line is missing before these. */
  complete: boolean
}

/**
 * Finds the longest end of `previous` with which `current` begins. Lines have no numbers, and their times have whole
 * seconds. So if the shared lines also occur elsewhere, they may fit by chance, and lines may be missing.
 */
export function newLines(previous: readonly string[], current: readonly string[]): NewLines {
  const start = previous.findIndex(
    (line, index) => line === current[0] && hasAt(current, 0, previous.slice(index)),
  )
  if (start < 0) return { lines: current, complete: false }
  const shared = previous.slice(start)
  const hasItOnce = (lines: readonly string[]): boolean =>
    lines.filter((_, index) => hasAt(lines, index, shared)).length === 1
  return { lines: current.slice(shared.length), complete: hasItOnce(previous) && hasItOnce(current) }
}

const hasAt = (lines: readonly string[], start: number, part: readonly string[]): boolean =>
  part.every((line, index) => line === lines[start + index])

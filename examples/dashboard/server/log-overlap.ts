/** What a visit to the agent's log adds to the visit before it. */
export interface NewLines {
  lines: readonly string[]
  /** Whether it is certain that no line is missing before these. */
  complete: boolean
}

/**
 * Finds the place at which `current` continues `previous`. Lines have no numbers, and their times have whole seconds.
 * So a run of equal lines can fit at several places, and lines may then be missing.
 */
export function newLines(previous: readonly string[], current: readonly string[]): NewLines {
  const continuesAt = (start: number): boolean =>
    previous[start] === current[0] && previous.slice(start).every((line, index) => line === current[index])
  const [start = previous.length, ...others] = [...previous.keys()].filter(continuesAt)
  return {
    lines: current.slice(previous.length - start),
    complete: start < previous.length && others.length === 0,
  }
}

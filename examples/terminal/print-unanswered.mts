/**
 * An `onError` for `respond` that prints why a query was not answered. Without it, one answer that is late or too large
 * would end the program.
 */
export function printUnanswered(error: unknown): void {
  console.error(`not answered: ${error instanceof Error ? error.message : String(error)}`)
}

/** A `SuppressedError` has the earlier error in `suppressed`, and that of the failed disposal in `error`. */
const inOrder = (thrown: unknown): unknown[] =>
  thrown instanceof SuppressedError ? [...inOrder(thrown.suppressed), ...inOrder(thrown.error)] : [thrown]

/**
 * If a spec fails and a `using` then fails too, jest would print neither error. But it prints the list `errors` of any
 * error, as for an `AggregateError`. Source: jest-message-util, `isErrorOrStackWithErrors`.
 */
Object.defineProperty(SuppressedError.prototype, 'errors', {
  get(this: SuppressedError): unknown[] {
    return inOrder(this)
  },
})

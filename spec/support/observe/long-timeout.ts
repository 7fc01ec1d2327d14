/**
 * The options of a query that ends with its answers. A busy machine can miss the default timeout, which is 500 ms on a
 * `TestAgent` and 1.6 s with the profile `local`. This one ends before `valueOf` gives up.
 */
export const LONG_TIMEOUT = { timeout: 15_000 } as const

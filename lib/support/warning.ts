/** For mistakes and troubles that must not end a program. `node --disable-warning=SerfxWarning` turns these off. */
const TYPE = 'SerfxWarning'

const printed = new Set<string>()

export const warn = (message: string): void => process.emitWarning(message, TYPE)

/** Every message is remembered, so it must not contain text from the network. */
export function warnOnce(message: string): void {
  if (!printed.has(message)) warn(message)
  printed.add(message)
}

/** Like `warnOnce`, for a listener of `exit`. `emitWarning` would wait for a next tick, which never comes. */
export function warnAtExit(message: string): void {
  if (!printed.has(message)) process.emit('warning', Object.assign(new Error(message), { name: TYPE }))
  printed.add(message)
}

/** Whether an agent has started this process for a query. It then sends stderr as a part of the answer. */
export const isQueryScript = (): boolean => process.env['SERF_EVENT'] === 'query'

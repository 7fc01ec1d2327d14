/** For mistakes and troubles that must not end a program. `node --disable-warning=SerfxWarning` turns these off. */
const TYPE = 'SerfxWarning'

const printed = new Set<string>()

export const warn = (message: string): void => process.emitWarning(message, TYPE)

/** Every message is remembered, so it must not contain text from the network. */
export function warnOnce(message: string): void {
  if (!printed.has(message)) warn(message)
  printed.add(message)
}

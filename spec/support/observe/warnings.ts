/** Records the warnings of the process instead of printing them. Take it with `using`. */
export function recordWarnings() {
  const messages: string[] = []
  const spy = jest
    .spyOn(process, 'emitWarning')
    .mockImplementation((message) => messages.push(String(message)))
  return { messages, [Symbol.dispose]: () => spy.mockRestore() }
}

import { AsyncJob, jobControl } from 'serfx/jobs'

const ask = (double: object, text: string) => jobControl(double as AsyncJob)({ text })

/** Like the mocks that libraries make of a class. `AsyncJob.prototype` also has the methods that the types hide. */
function withEveryMethod(method: () => unknown): object {
  const names = Object.getOwnPropertyNames(AsyncJob.prototype)
  return Object.fromEntries(names.map((name) => [name, method]))
}

function notImplemented(): never {
  throw new Error('not implemented')
}

describe.each<[string, (methods: object) => object]>([
  ['has no other methods', (methods) => methods],
  ['returns nothing from its other methods', (methods) => ({ ...withEveryMethod(jest.fn()), ...methods })],
  ['throws in its other methods', (methods) => ({ ...withEveryMethod(notImplemented), ...methods })],
  [
    'is a proxy',
    (methods) => new Proxy({}, { get: (_, name): unknown => Reflect.get(methods, name) ?? jest.fn() }),
  ],
])('jobControl with a double that %s', (_what, double) => {
  it.each([
    ['start', 'start', 'success'],
    ['start', 'start', 'failed'],
    ['stop', 'stop', 'success'],
    ['kill', 'kill', 'success'],
    ['reap', 'reap', 'success'],
    ['check', 'stateInfo', '{"status":"running"}'],
  ])('answers %s with the result of %s(): %s', (word, name, result) => {
    const method = jest.fn(() => result)
    expect(ask(double({ [name]: method }), word)).toBe(result)
    expect(method).toHaveBeenCalledTimes(1)
  })

  it('restarts with reap() and start()', () => {
    const reap = jest.fn()
    expect(ask(double({ reap, start: () => 'success' }), 'restart')).toBe('success')
    expect(reap).toHaveBeenCalledTimes(1)
  })
})

it('jobControl answers start with the error in the state of a double', () => {
  const double = { start: () => 'success', state: () => ({ status: 'failed', error: 'no disk' }) }
  expect(ask(double, 'start')).toBe('failed: no disk')
})

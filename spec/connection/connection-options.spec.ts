import { inspect } from 'node:util'
import { connect, Connection, createClient } from 'serfx'
import { resolveOptions } from '../../lib/connection/connection-options'
import { thrown } from '../support/observe/thrown'

const given = (value: unknown) => value as never
const MIB = 1024 * 1024
const resolved = (...given: Parameters<typeof resolveOptions>) => {
  const options = resolveOptions(...given)
  return { ...options, authKey: options.authKey() }
}

describe('options', () => {
  it('have defaults', () => {
    expect(resolved({}, {})).toEqual({
      address: { host: '127.0.0.1', port: 7373 },
      authKey: '',
      timeout: 10_000,
      replyTimeout: undefined,
      maxFrameBytes: 32 * MIB,
      socket: undefined,
    })
  })

  it('are as if they were not there where they are undefined', () => {
    const nothing = {
      host: undefined,
      port: undefined,
      authKey: undefined,
      timeout: undefined,
      maxFrameBytes: undefined,
      socket: undefined,
    }
    const env = { SERF_RPC_ADDR: '10.0.0.1:7000', SERF_RPC_AUTH: 'secret' }
    expect(resolved(nothing, env)).toEqual(resolved({}, env))
    expect(resolved({}, env)).toMatchObject({
      address: { host: '10.0.0.1', port: 7000 },
      authKey: 'secret',
    })
  })

  it.each([
    [{}, {}, ''],
    [{ SERF_RPC_AUTH: 'env' }, {}, 'env'],
    [{ SERF_RPC_AUTH: 'env' }, { authKey: 'own' }, 'own'],
    [{ SERF_RPC_AUTH: 'env' }, { authKey: '' }, ''],
    [{ SERF_RPC_AUTH: '' }, {}, ''],
  ])('take the key from %j and %j', (env, options, authKey) => {
    expect(resolved(options, env).authKey).toBe(authKey)
  })

  it('let a message have 1 GiB at most', () => {
    expect(resolveOptions({ maxFrameBytes: Number.MAX_SAFE_INTEGER }, {}).maxFrameBytes).toBe(1024 * MIB)
    expect(resolveOptions({ maxFrameBytes: 1024 * MIB - 1 }, {}).maxFrameBytes).toBe(1024 * MIB - 1)
  })

  it('leave the time for a reply to the command, unless a time is given', () => {
    expect(resolveOptions({ timeout: 500 }, {})).toMatchObject({ timeout: 500, replyTimeout: 500 })
    expect(resolveOptions({ timeout: 0 }, {})).toMatchObject({ timeout: 0, replyTimeout: 0 })
  })

  it.each([
    [{ host: '' }, TypeError, 'host'],
    [{ host: 5 }, TypeError, 'host'],
    [{ host: ' ' }, TypeError, 'the option host must not be empty'],
    [
      { host: 'db-1:7000', port: 7373 },
      TypeError,
      'the option host has the port 7000, and the option port is 7373',
    ],
    [{ host: 'tcp://a:7373' }, TypeError, 'the option host must be host:port, as in 127.0.0.1:7373'],
    [{ host: 'tcp://me:secret@a:7373' }, TypeError, 'not "tcp://…@a:7373"'],
    [{ port: 0 }, RangeError, 'port'],
    [{ port: 65_536 }, RangeError, 'port'],
    [{ port: '7373' }, TypeError, 'the option port must be an integer, not "7373"'],
    [{ timout: 5 }, TypeError, 'there is no "timout"; valid: host, port, authKey, timeout'],
    [null, TypeError, 'must be an object, not null'],
    [{ port: NaN }, RangeError, 'port'],
    [{ authKey: 5 }, TypeError, 'authKey'],
    [{ timeout: -1 }, RangeError, 'timeout'],
    [{ timeout: Infinity }, RangeError, 'timeout'],
    [{ timeout: 2 ** 31 }, RangeError, 'timeout'],
    [{ timeout: '5' }, TypeError, 'timeout'],
    [{ maxFrameBytes: 0 }, RangeError, 'maxFrameBytes'],
    [{ maxFrameBytes: 1.5 }, RangeError, 'maxFrameBytes'],
    [{ maxFrameBytes: Infinity }, RangeError, 'maxFrameBytes'],
  ])('are refused at the call: %j', (options, kind, name) => {
    for (const call of [
      () => new Connection(given(options)),
      () => connect(given(options)),
      () => connect(given(options), () => []),
    ]) {
      expect(call).toThrow(kind)
      expect(call).toThrow(name)
    }
  })

  it('come from the environment of the process', () => {
    const before = { ...process.env }
    try {
      Object.assign(process.env, { SERF_RPC_ADDR: '10.9.8.7:6543', SERF_RPC_AUTH: 'secret' })
      const connection = new Connection()
      expect([connection.host, connection.port]).toEqual(['10.9.8.7', 6543])
    } finally {
      process.env = before
    }
  })
})

describe.each(['9f86d081884c7d65', 'Zm9vYmFy/2RlZmdoaWo=', 'winter@Harbour77'])(
  'the key %s in a URL',
  (key) => {
    const urls = [`tcp://:${key}@db-1:7373`, `me:${key}@db-1:7373`, `tcp://db-1:7373/?auth=${key}`]

    it.each<[string, (url: string) => unknown]>([
      ['as the options', (url) => createClient(url as never)],
      ['as the options of connect', (url) => connect(url as never)],
      ['as host', (host) => createClient({ host })],
      ['among the addresses', (url) => createClient({ addresses: [url] })],
      ['in SERF_RPC_ADDR', (url) => resolveOptions({}, { SERF_RPC_ADDR: url })],
      ['as port', (url) => createClient({ port: url.replace('me:', 'tcp://me:') as never })],
    ])('is not in the refusal %s', (_, use) => {
      for (const url of urls) {
        const error = thrown(() => use(url))
        expect(error).toBeInstanceOf(TypeError)
        for (const part of key.split(/[/@]/)) expect(inspect(error)).not.toContain(part)
      }
    })
  },
)

import { PassThrough } from 'node:stream'
import { Client, Connection, createClient } from 'serfx'
import { addressOf } from '../../lib/support/address'
import { resolveOptions } from '../../lib/connection/connection-options'

describe('an address', () => {
  it.each([
    [{ SERF_RPC_ADDR: '10.0.0.1:7000' }, {}, '10.0.0.1', 7000],
    [{ SERF_RPC_ADDR: '10.0.0.1:7000' }, { port: 1 }, '10.0.0.1', 1],
    [{ SERF_RPC_ADDR: '10.0.0.1:7000' }, { host: 'b' }, 'b', 7373],
    [{ SERF_RPC_ADDR: '10.0.0.1:7000' }, { host: 'b', port: 2 }, 'b', 2],
    [{ SERF_RPC_ADDR: '' }, {}, '127.0.0.1', 7373],
    [{ SERF_RPC_ADDR: 'agent' }, {}, 'agent', 7373],
    [{ SERF_RPC_ADDR: ':7000' }, {}, '127.0.0.1', 7000],
    [{ SERF_RPC_ADDR: '[::1]:7000' }, {}, '::1', 7000],
    [{ SERF_RPC_ADDR: '[fe80::1]' }, {}, 'fe80::1', 7373],
    [{ SERF_RPC_ADDR: 'nonsense:::' }, { host: 'b' }, 'b', 7373],
    [{}, { host: '::1' }, '::1', 7373],
    [{ SERF_RPC_ADDR: '::1' }, {}, '::1', 7373],
    [{ SERF_RPC_ADDR: ' 10.0.0.1:7000\r\n' }, {}, '10.0.0.1', 7000],
    [{}, { host: '[::1]' }, '::1', 7373],
    [{}, { host: '[::1]:7000' }, '::1', 7000],
    [{}, { host: 'db-1:7000' }, 'db-1', 7000],
    [{}, { host: 'db-1:7000', port: 7000 }, 'db-1', 7000],
    [{}, { host: '\tfe80::1%eth0 ', port: 1 }, 'fe80::1%eth0', 1],
    [{}, { host: '2001:db8::1:2' }, '2001:db8::1:2', 7373],
    [{}, { host: '[::1:7373]' }, '::1:7373', 7373],
    [{}, { host: '2001:db8::ff:1234', port: 7000 }, '2001:db8::ff:1234', 7000],
    [{}, { host: '/run/serf.sock', socket: () => new PassThrough() }, '/run/serf.sock', 7373],
    [{}, { host: 'jump:2222', port: 7000, socket: () => new PassThrough() }, 'jump:2222', 7000],
    [{}, { port: 65_535 }, '127.0.0.1', 65_535],
  ])('is taken from %j and %j', (env, options, host, port) => {
    expect(resolveOptions(options, env).address).toEqual({ host, port })
  })

  it.each([
    'a:b',
    'a:0',
    'a:70000',
    'a:b:c',
    'a,b',
    '"a"',
    '[::1',
    '::1]:7373',
    'http://a:7373',
    'a:7373/',
    '[]:7373',
    '7373',
  ])('is refused if it is %s', (address) => {
    expect(() => resolveOptions({}, { SERF_RPC_ADDR: address })).toThrow(/SERF_RPC_ADDR/)
    expect(() => resolveOptions({ host: address }, {})).toThrow(/the option host/)
  })

  it('of IPv6 with a port is refused everywhere without its brackets', () => {
    const client = new Client()
    const places: Record<string, () => unknown> = {
      'the option host': () => new Connection({ host: '::1:7373' }),
      'the option host ': () => new Connection({ host: '::1:7373', port: 7373 }),
      'the environment variable SERF_RPC_ADDR': () => resolveOptions({}, { SERF_RPC_ADDR: '::1:7373' }),
      'an entry of the option addresses': () => createClient({ addresses: ['::1:7373'] }),
      'an address to join': () => client.join('web-1/::1:7946'),
    }
    for (const [place, call] of Object.entries(places)) {
      expect(call).toThrow(TypeError)
      expect(call).toThrow(place.trim())
      expect(call).toThrow(/write \[::1\]:(\d+), or \[::1:\1\] if all of it is the host/)
    }
  })

  it('of a member is taken as it is, also if it ends like a port', () => {
    const addr = 'fd00::ab:1234'
    expect(new Connection({ host: addr }).host).toBe(addr)
    expect(() => createClient({ addresses: [addr] })).not.toThrow()
    expect(() => createClient().join(addr)).not.toThrow()
  })

  it('is written as it is typed', () => {
    expect(addressOf({ host: '127.0.0.1', port: 7373 })).toBe('127.0.0.1:7373')
    expect(addressOf({ host: '::1', port: 7373 })).toBe('[::1]:7373')
  })
})

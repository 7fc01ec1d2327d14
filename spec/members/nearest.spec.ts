import type { NearestOptions } from 'serfx'
import { valueOf } from '../support/observe/values'
import { virtualClient } from '../support/peers/virtual-client'
import { double } from '../support/wire/pack'

/** A coordinate with this place on a line, in seconds. */
const at = (x: number) => ({
  Coord: { Adjustment: double(0), Error: double(1), Height: double(0.001), Vec: [double(x), double(0)] },
  Ok: true,
})

/** A client of the agent `a`, which knows these coordinates. */
function clientWith(coordinates: Record<string, ReturnType<typeof at>>) {
  const { agent, client } = virtualClient()
  const member = (Name: string, Status = 'alive') => ({ Name, Status })
  const members = [member('c'), member('d', 'failed'), member('b'), member('a'), member('e')]
  agent.answers.set('stats', () => ({ body: { agent: { name: 'a' } } }))
  agent.answers.set('members', () => ({ body: { Members: members } }))
  agent.answers.set('get-coordinate', ({ body }) => ({
    body: coordinates[(body as { Node: string }).Node] ?? { Coord: null, Ok: false },
  }))
  return client
}

describe('nearest', () => {
  it('sorts members with the same round trip by name', async () => {
    const nearest = await valueOf(clientWith({ a: at(0), b: at(0), c: at(0) }).nearest())
    expect(nearest.map(({ member }) => member.name)).toEqual(['a', 'b', 'c'])
  })

  it('emits the alive members that have a coordinate, the nearest first', async () => {
    const client = clientWith({ a: at(0), b: at(0.1), c: at(0.05), d: at(0.01) })
    const nearest = await valueOf(client.nearest())
    const shown = nearest.map(({ member, rtt }) => `${member.name} ${Math.round(rtt)}`)
    expect(shown).toEqual(['a 2', 'c 52', 'b 102'])
  })

  it('emits an empty list when the agent has no coordinate of its own', async () => {
    expect(await valueOf(clientWith({ b: at(1) }).nearest())).toEqual([])
  })

  it.each<[NearestOptions | number, string]>([
    [2, 'a c'],
    [Infinity, 'a c b'],
    [{ count: 1 }, 'a'],
    [{ count: undefined, within: undefined, from: undefined }, 'a c b'],
    [{ within: 2 }, 'a'],
    [{ within: 60 }, 'a c'],
    [{ within: 0 }, ''],
    [{ from: 'b' }, 'b c a'],
    [{ from: 'b', within: 60, count: 2 }, 'b c'],
    [{ from: 'd' }, 'a c b'],
    [{ from: 'unknown' }, ''],
    [{ from: 'e' }, ''],
  ])('with %j lists "%s"', async (options, expected) => {
    // `d` has failed: one may measure from there, but it is not listed. `e` has no coordinate.
    const client = clientWith({ a: at(0), b: at(0.1), c: at(0.05), d: at(-1) })
    const nearest = await valueOf(client.nearest(options))
    expect(nearest.map(({ member }) => member.name).join(' ')).toBe(expected)
  })

  it('refuses invalid options at the call', () => {
    const client = clientWith({})
    for (const options of [0, 1.5, NaN, { count: 0 }, { within: -1 }, { within: NaN }])
      expect(() => client.nearest(options)).toThrow(RangeError)
    for (const options of ['3', null, { within: '5' }, { from: '' }, { from: 7 }, { limit: 3 }])
      expect(() => client.nearest(options as NearestOptions)).toThrow(TypeError)
  })
})

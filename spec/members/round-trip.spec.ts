import * as fc from 'fast-check'
import { type Connection, type Coordinate, rtt } from 'serfx'
import { type Agent, agentKinds, stopAll } from '../support/agents/agents'
import { oddNames } from '../support/agents/odd-names'
import { opened } from '../support/agents/opened'
import { valueOf, valuesOf } from '../support/observe/values'
import { until } from '../support/time/until'

const FAR = 'far, ünï 🐝'

describe.each(agentKinds)('getCoordinate, on $kind', ({ startCluster }) => {
  let cluster: readonly [Agent, Agent]
  let connection: Connection
  beforeAll(async () => {
    cluster = await startCluster({ name: 'near' }, { name: FAR })
    connection = await opened(cluster[0])
  })
  afterAll(async () => {
    connection.close()
    await stopAll(...cluster)
  })

  it('gives two points of eight dimensions, from which rtt estimates the round trip', async () => {
    const near = await valueOf(connection.getCoordinate('near'))
    // An agent has a coordinate of another node once it has probed it.
    const far = await until('a coordinate of the other node', () => valueOf(connection.getCoordinate(FAR)))
    if (!near) throw new Error('the agent has no coordinate of its own')
    expect(near.vec).toHaveLength(8)
    for (const number of [...near.vec, near.height, near.adjustment, near.error])
      expect(Number.isFinite(number)).toBe(true)
    expect(rtt(near, far)).toBeGreaterThan(0)
    expect(rtt(near, far)).toBeLessThan(10_000)
    expect(rtt(far, near)).toBeCloseTo(rtt(near, far), 9) // The order of a sum changes its last bit.
  })

  it.each(['nobody', ...oddNames])('is null for %j, which the agent does not know', async (name) => {
    expect(await valuesOf(connection.getCoordinate(name))).toEqual([null])
  })
})

describe('rtt', () => {
  const at = (vec: number[], rest: Partial<Coordinate> = {}): Coordinate => ({
    vec,
    height: 0,
    adjustment: 0,
    error: 0,
    ...rest,
  })

  it.each([
    [at([0, 0]), at([0.003, 0.004], { height: 0.002, adjustment: -0.001 }), 6],
    // Adjustments that would make the result 0 or less do not count.
    [at([0], { adjustment: -0.005 }), at([0.01], { adjustment: -0.005 }), 10],
    [at([0], { adjustment: -0.005 }), at([0.01], { adjustment: -0.006 }), 10],
  ])('of %j and %j is %d ms', (a, b, expected) => {
    expect(rtt(a, b)).toBeCloseTo(expected, 9)
    expect(rtt(b, a)).toBeCloseTo(expected, 9)
  })

  /** Serf's coordinate/coordinate.go, `DistanceTo` and `rawDistanceTo`, as they are written there. */
  function distanceTo(a: Coordinate, b: Coordinate): number {
    const squares = a.vec.map((component, index) => (component - (b.vec[index] ?? 0)) ** 2)
    const distance = Math.sqrt(squares.reduce((sum, square) => sum + square, 0)) + a.height + b.height
    const adjusted = distance + a.adjustment + b.adjustment
    return adjusted > 0 ? adjusted : distance
  }

  it("is the result of Serf's own formula", async () => {
    const seconds = fc.double({ min: 0.001, max: 1, noNaN: true })
    const vec = fc.array(seconds, { minLength: 8, maxLength: 8 })
    const coordinate = fc.record({ vec, height: seconds, adjustment: seconds, error: seconds })
    await fc.assert(
      fc.property(coordinate, coordinate, (a, b) =>
        expect(rtt(a, b)).toBeCloseTo(1000 * distanceTo(a, b), 6),
      ),
    )
  })

  it('refuses null, and coordinates that are not of one cluster', () => {
    expect(() => rtt(at([1]), null as never)).toThrow('the agent has none for that node')
    expect(() => rtt(at([1]), at([1, 2]))).toThrow(RangeError)
  })
})

/** A node's position in the network. {@link rtt} estimates the round-trip time between two coordinates. */
export interface Coordinate {
  vec: number[]
  /** Seconds. */
  height: number
  /** Seconds. */
  adjustment: number
  /** The estimated error, without unit. Lower is better. */
  error: number
}

/**
 * The estimated round-trip time between two coordinates, in milliseconds: the distance of the vectors plus both
 * heights, plus both adjustments unless they make the sum negative.
 * Source: serf 0.9.4, coordinate/coordinate.go, `DistanceTo` and `rawDistanceTo`.
 * @throws TypeError for `null`, which `getCoordinate` emits for a node without a coordinate; RangeError if the vectors
 *   differ in length, because then the coordinates are not from the same cluster.
 * @example
 * forkJoin([getCoordinate('web-1'), getCoordinate('web-2')]).subscribe(
 *   ([a, b]) => a && b && console.log(rtt(a, b)),
 * )
 */
export function rtt(a: Coordinate, b: Coordinate): number {
  if ((a as unknown) === null || (b as unknown) === null)
    throw new TypeError('rtt: a coordinate is null, which means that the agent has none for that node')
  if (a.vec.length !== b.vec.length) {
    throw new RangeError(
      `rtt: the coordinates have ${a.vec.length} and ${b.vec.length} dimensions, so they are not from the same cluster`,
    )
  }
  const seconds =
    Math.hypot(...a.vec.map((component, index) => component - (b.vec[index] ?? 0))) + a.height + b.height
  const adjusted = seconds + a.adjustment + b.adjustment
  return 1000 * (adjusted > 0 ? adjusted : seconds)
}

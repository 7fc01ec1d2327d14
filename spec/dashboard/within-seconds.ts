import { first, firstValueFrom, interval, take } from 'rxjs'
import { afterReading } from '../../lib/support/next-turn'

/**
 * Like `until`, but counts the seconds as the dashboard does, by the ticks of an interval. If this process stands
 * still, both lose the same ticks, so the limit can be close.
 */
export async function withinSeconds(seconds: number, what: string, condition: () => boolean): Promise<void> {
  // Bytes that have already arrived would restart the dashboard's count.
  await afterReading()
  const tick = await firstValueFrom(interval(1_000).pipe(take(seconds), first(condition, -1)))
  if (tick < 0) throw new Error(`not within ${seconds} ticks of a second: ${what}`)
}

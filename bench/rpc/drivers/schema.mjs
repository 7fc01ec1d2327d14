import { task } from '../measure.mjs'

/** Only the case that needs zod loads it, because it would add to the memory of all others. */
const { z } = task.reads === 'data' ? await import('zod') : {}

/** The schema of the JSON payloads, like that of the README. */
export const Page = z?.object({ id: z.number(), path: z.string() })

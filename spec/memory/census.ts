import assert from 'node:assert/strict'
import { Session } from 'node:inspector/promises'

/** How many objects there are of each class, and how many entries they have together, as in `entries of Map`. */
export type Census = Record<string, number>

/**
 * Collects the garbage, and counts all objects that are left. `v8.queryObjects` does the same search, but does not
 * return the objects, so it would miss a Set or an array that fills up with strings.
 */
export async function takeCensus(): Promise<Census> {
  const session = new Session()
  session.connect()
  try {
    const { result: prototype } = await session.post('Runtime.evaluate', { expression: 'Object.prototype' })
    const prototypeObjectId = prototype.objectId ?? assert.fail()
    const { objects } = await session.post('Runtime.queryObjects', { prototypeObjectId })
    const { result, exceptionDetails } = await session.post('Runtime.callFunctionOn', {
      objectId: objects.objectId,
      functionDeclaration: String(countByClass),
      returnByValue: true,
    })
    assert.ifError(exceptionDetails)
    // Without a prototype, the next census does not count this one.
    return Object.setPrototypeOf(result.value, null) as Census
  } finally {
    session.disconnect()
  }
}

/** The inspector gets this function as text, so it cannot use anything else of this file. */
function countByClass(this: object[]): Census {
  const census: Census = {}
  for (const object of this) {
    const { name } = (Object.getPrototypeOf(object) as object).constructor
    census[name] = (census[name] ?? 0) + 1
    let entries = 0
    if (object instanceof Map || object instanceof Set) entries = entriesOf(object)
    else if (Array.isArray(object)) entries = object.length
    else if (name === 'Object') entries = Object.keys(object).length
    census[`entries of ${name}`] = (census[`entries of ${name}`] ?? 0) + entries
  }
  return census

  function entriesOf(collection: Map<unknown, unknown> | Set<unknown>): number {
    try {
      return collection.size
    } catch {
      return 0 // It is the prototype of a subclass.
    }
  }
}

import { deepEqual, equal, ok } from 'node:assert/strict'
import { keepers } from '../steps/calls'
import type { Keeper, Use } from '../use'
import type { World } from '../world'
import type { ManualPromise } from './promise'

/** For a `keepTags` that has had every chance to make its last change. */
const onCalmEnd =
  (check: (keeper: Keeper, world: World) => void) =>
  (use: Use, world: World): void => {
    if (world.blocks.anySince(use.keeper?.releasedAt ?? world.endingAt ?? use.began)) return
    if (use.keeper && world.stayedCalm(use) && !world.wasCutShort && !use.isLate) check(use.keeper, world)
  }

/** After its `until`, a `keepTags` still runs for a while, but no longer keeps its tags. */
function expectTags(world: World): void {
  for (const { names, releasedAt } of keepers(world))
    if (!releasedAt) equal(world.agent.tags[names.at(-1) ?? ''], 'kept')
}

export const TAG_PROMISES: ManualPromise[] = [
  {
    says: 'A service uses `keepTags`, which sets its tags again whenever the agent loses them',
    atRest: expectTags,
    afterProbe: expectTags,
  },
  {
    says: 'It emits `undefined` when the tags are set',
    atRest(world) {
      for (const { values } of world.running('keepTags')) ok(values.length > 0, 'it has not emitted')
    },
  },
  {
    says: 'Each value replaces the previous one',
    atRest(world) {
      // After a failover, the first agent still has the tags of that time.
      if (world.agents.length > 1) return
      const replaced = keepers(world).flatMap(({ names }) => names.slice(0, -1))
      deepEqual(
        replaced.filter((name) => name in world.agent.tags),
        [],
      )
    },
  },
  {
    says: 'Among several `keepTags` of one client, the newest value wins for as long as its `keepTags` runs.',
    atRest(world) {
      const newest = world.roles.findLast(({ keeper }) => keepers(world).includes(keeper))
      if (newest) equal(world.agent.tags['role'], newest.role)
    },
  },
  {
    says: 'When this Observable emits, the tags are removed and `keepTags` completes.',
    onComplete: onCalmEnd(({ names, releasedAt, untilDraining }, { agent }) => {
      if (releasedAt ?? untilDraining)
        for (const name of names) ok(agent.tags[name] !== 'kept', `${name} is left`)
    }),
  },
  {
    says: '`drain` sets the latest tags first.',
    onComplete: onCalmEnd(({ names, releasedAt, untilDraining }, { agent }) => {
      if (!releasedAt && !untilDraining) equal(agent.tags[names.at(-1) ?? ''], 'kept')
    }),
  },
  {
    says: '`keepTags` does not undo what the same client sets or removes with `tags`.',
    atEnd(world) {
      for (const use of world.uses)
        if (use.tag && use.values.length > 0 && world.stayedCalm(use))
          ok(use.tag in world.agent.tags, `${use.tag} was removed`)
    },
  },
]

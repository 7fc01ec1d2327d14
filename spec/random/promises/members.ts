import { deepEqual, equal, ok } from 'node:assert/strict'
import type { Member } from 'serfx'
import type { Use } from '../use'
import { now } from '../virtual-time'
import type { World } from '../world'
import type { ManualPromise } from './promise'

function expectList(uses: readonly Use[], { agent }: World): void {
  const listed = new Map(agent.test.members.map((member) => [member.name, member]))
  for (const { call, values } of uses)
    if (call === 'membership') deepEqual(values.at(-1) as Map<string, Member>, listed)
}

export const MEMBER_PROMISES: ManualPromise[] = [
  {
    says: 'Emits a map of all members by name, as the agent lists them, and a new map after each change',
    atRest(world) {
      // Some changes cause no event, and only `resync` finds those.
      const uses = world.running().filter(({ options }) => options?.resync !== 0 || world.changed.size === 0)
      expectList(uses, world)
    },
    afterProbe: (world, { uses }) => expectList(uses, world),
  },
  {
    says: 'So after a reconnect, alive members stay in the map for `rejoinGrace` ms even if the agent does not list them.',
    onValue({ currentAt, options, values }, { changed, connectedAt }) {
      if (options?.rejoinGrace === 0 || !currentAt) return
      const firstReconnect = connectedAt.find((time) => time >= currentAt) ?? Infinity
      if (now() >= firstReconnect + 10_000) return
      const members = values.at(-1) as Map<string, Member>
      for (const name of ['m0', 'm1', 'm2']) ok(changed.has(name) || members.has(name), `${name} is missing`)
    },
  },
  {
    says: 'While the agent is down, the last map remains',
    onValue({ call, values }) {
      if (call === 'membership') ok((values.at(-1) as Map<string, Member>).has('self'), 'self is missing')
    },
  },
  {
    says: 'It uses the last known members while the agent is down or alone after a restart',
    onError({ call, began, error, member }, { changed, listedAt = Infinity }) {
      if (call !== 'lookup' || began <= listedAt) return
      equal(error.code, 'ENOTFOUND')
      ok(member === 'm3' || changed.size > 0, `it has not found ${member}`)
    },
  },
  {
    says: 'It fails with `ENOTFOUND` if no alive member has the name.',
    afterProbe({ agent }, { found, mayBeOld }) {
      const member = agent.test.members.find(({ name }) => name === 'm1')
      if (member ?? !mayBeOld) equal(found, member?.status === 'alive' ? member.addr : 'ENOTFOUND')
    },
  },
]

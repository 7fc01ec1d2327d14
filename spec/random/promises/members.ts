import { deepEqual, equal } from 'node:assert/strict'
import type { Member } from 'serfx'
import type { Use } from '../use'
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
    atRest: (world) => expectList(world.running(), world),
    afterProbe: (world, { uses }) => expectList(uses, world),
  },
  {
    says: 'It fails with `ENOTFOUND` if no alive member has the name.',
    afterProbe({ agent }, { found }) {
      const member = agent.test.members.find(({ name, status }) => name === 'm1' && status === 'alive')
      equal(found, member?.addr ?? 'ENOTFOUND')
    },
  },
]

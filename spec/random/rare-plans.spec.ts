/** Sequences in which the client is right or does no harm, and which random plans reach only once in thousands. */
import { planOf, random, withFault } from './launch'
import type { Plan, Step } from './plan'

/** The first agent freezes, and the client fails over. This call's own connection then gets through to that agent. */
const lateCall = (name: string): Partial<Plan> => ({
  agents: 2,
  scripts: 3,
  steps: [
    { name: 'members', variant: 0, inner: { name: 'membership', variant: 10, at: 'end' } },
    { name: 'members', variant: 0, pause: -3 },
    { name: 'freeze', variant: 15 },
    { name, variant: 0 },
    { name: 'members', variant: 0 },
  ],
})

const PLANS: Record<string, Partial<Plan>> = {
  'a membership completes if it begins just after a close() in the callback for `connecting`': {
    steps: [
      { name: 'signal', variant: 23, inner: { name: 'close', variant: 0, at: 'value' } },
      { name: 'signal', variant: 27, inner: { name: 'membership', variant: 0, at: 'value' } },
    ],
  },
  'the stream of keepTags is opened again after the callbacks for `connecting` have joined and left it': {
    options: { watchDrops: true },
    steps: [
      { name: 'signal', variant: 2, inner: { name: 'keepTags', variant: 1, at: 'value' } },
      { name: 'signal', variant: 2, inner: { name: 'until', variant: 0, at: 'value' } },
      { name: 'membership', variant: 0, pause: 1 },
      { name: 'keepTags', variant: 0 },
    ],
  },
  'a stream of events is opened again after the callbacks for `connecting` have joined and left it': {
    options: { watchDrops: true },
    steps: [
      { name: 'signal', variant: 2, inner: { name: 'listen', variant: 2, at: 'value' } },
      { name: 'signal', variant: 2, inner: { name: 'unsubscribe', variant: 3, at: 'value' } },
      { name: 'listen', variant: 2, pause: 1 },
      { name: 'listen', variant: 2 },
    ],
  },
  'drain waits for a query whose subscriber has left before its answer was confirmed': {
    steps: [
      { name: 'serve', variant: 0, pause: 1, around: 'take(1)' },
      { name: 'userQuery', variant: 0 },
      { name: 'userQuery', variant: 0, pause: -1 },
      { name: 'drain', variant: 0 },
    ],
  },
  'a map beside a script needs another second after the probe has ended a keepTags': {
    scripts: 3,
    steps: [
      { name: 'keepTags', variant: 55 },
      { name: 'membership', variant: 0 },
      { name: 'listen', variant: 0, inner: { name: 'until', variant: 0, at: 'value' } },
    ],
  },
  'a monitor pings the previous agent after a failover': {
    options: { heartbeat: 2_500 },
    agents: 2,
    steps: [
      { name: 'monitor', variant: 0, pause: 1_200 },
      { name: 'drop', variant: 3 },
      { name: 'drop', variant: 15 },
      { name: 'membership', variant: 0, pause: 2_700 },
      { name: 'members', variant: 0 },
    ],
  },
  'a late monitor reaches the previous agent after a failover': lateCall('monitor'),
  'a late tags command reaches the previous agent after a failover': lateCall('tags'),
  'a block causes a failover, and only the previous agent has a tag': {
    options: { timeout: 300 },
    agents: 2,
    steps: [
      { name: 'tags', variant: 0 },
      { name: 'event', variant: 0, pause: 65_000 },
      { name: 'event', variant: 0 },
      { name: 'block', variant: 25 },
    ],
  },
  'lookup finds a member as soon as a membership with other options has seen it return': {
    agents: 2,
    jitter: 0.3,
    steps: [
      { name: 'signal', variant: 0, inner: { name: 'membership', variant: 17, at: 'value' } },
      { name: 'lookup', variant: 0, pause: 1 },
      { name: 'restart', variant: 11 },
      { name: 'restart', variant: 51, pause: 12_000 },
      { name: 'lookup', variant: 0, pause: 1 },
      { name: 'restart', variant: 0, pause: 20 },
      { name: 'restart', variant: 0, pause: 20 },
      { name: 'lookup', variant: 0 },
    ],
  },
  'a keepTags still runs after its `until`, but no longer keeps its tags': {
    steps: [
      { name: 'keepTags', variant: 16, inner: { name: 'untilAndTags', variant: 0, at: 'end' } },
      { name: 'monitor', variant: 0, inner: { name: 'keepTags', variant: 58, at: 'value' } },
      { name: 'listen', variant: 0, inner: { name: 'until', variant: 0, at: 'value' } },
    ],
  },
  'tags times out late behind the last change of a keepTags on a frozen agent': {
    options: { timeout: 2_000 },
    steps: [
      { name: 'keepTags', variant: 22 },
      { name: 'keepTags', variant: 0 },
      { name: 'listen', variant: 0, pause: 4_000 },
      { name: 'freeze', variant: 59 },
      { name: 'until', variant: 0 },
      { name: 'query', variant: 0, inner: { name: 'tags', variant: 0, at: 'end' } },
    ],
  },
  'tags times out even later behind the last changes of four keepTags': {
    options: { timeout: 300 },
    steps: [
      ...Array<Step>(4).fill({ name: 'keepTags', variant: 1, pause: 1 }),
      ...Array<Step>(4).fill({ name: 'until', variant: 0, pause: 1 }),
      { name: 'freeze', variant: 3, pause: 1_350 },
      { name: 'tags', variant: 0 },
    ],
  },
  'tags times out late behind the checks of three keepTags that an earlier block has made overdue': {
    options: { timeout: 300 },
    steps: [
      ...Array<Step>(3).fill({ name: 'keepTags', variant: 1, pause: 1 }),
      { name: 'freeze', variant: 3, pause: 3_100 },
      { name: 'block', variant: 7, pause: 5_500 },
      { name: 'tags', variant: 0 },
    ],
  },
  'tags times out late behind checks that have the same deadline, and get 1 ms each': {
    options: { timeout: 300 },
    steps: [
      { name: 'members', variant: 0, pause: 1 },
      { name: 'freeze', variant: 3 },
      ...Array<Step>(4).fill({ name: 'keepTags', variant: 0 }),
      { name: 'tags', variant: 0, pause: 4_000 },
    ],
  },
  'tags times out late behind checks that an overdue last change has made overdue too': {
    options: { timeout: 300 },
    steps: [
      { name: 'keepTags', variant: 1, pause: 1 },
      { name: 'freeze', variant: 3 },
      { name: 'until', variant: 0, pause: 250 },
      { name: 'keepTags', variant: 0, pause: 100 },
      ...Array<Step>(3).fill({ name: 'keepTags', variant: 0 }),
      { name: 'tags', variant: 0, pause: 4_000 },
    ],
  },
  'tags times out late behind one check that another tags has made overdue, with the default timeouts': {
    steps: [
      { name: 'keepTags', variant: 0, pause: 2_900 },
      { name: 'freeze', variant: 3 },
      { name: 'tags', variant: 0, pause: 150 },
      { name: 'tags', variant: 0, pause: 19_000 },
      { name: 'freeze', variant: 3, pause: 65_000 },
    ],
  },
  'drain fails the waiting commands after a block has timed out the first connection': {
    options: { timeout: 2_000, waitOnFirstConnect: true, watchDrops: false },
    steps: [
      { name: 'signal', variant: 53, inner: { name: 'drain', variant: 0, at: 'value' } },
      { name: 'members', variant: 0, pause: 0 },
      { name: 'block', variant: 55, pause: 20 },
      { name: 'members', variant: 0, pause: 0 },
    ],
  },
}

it.each(Object.entries(PLANS))('the run passes when %s', async (_, plan) => {
  expect(await random(['--plan', planOf(plan)])).toEqual({
    status: 0,
    output: expect.stringContaining('All promises hold'),
  })
})

it('the run fails when a map stays with the previous agent after a failover', async () => {
  const plan = planOf(lateCall('monitor'))
  expect(await random(['--plan', plan], withFault('members-of-previous-agent'))).toEqual({
    status: 1,
    output: expect.stringContaining('Emits a map of all members by name, as the agent lists them'),
  })
})

it.each([
  ['ignores its timeout', 'tags-without-timeout'],
  ['waits for as long as the check ahead of it hangs', 'stats-without-timeout'],
])('the run fails when a tags behind keepTags %s', async (_, fault) => {
  const plan = planOf({
    options: { timeout: 300 },
    steps: [
      { name: 'keepTags', variant: 0, pause: 2_900 },
      { name: 'freeze', variant: 3, pause: 150 },
      { name: 'tags', variant: 0, pause: 65_000 },
    ],
  })
  expect((await random(['--plan', plan])).status).toBe(0)
  expect(await random(['--plan', plan], withFault(fault))).toEqual({
    status: 1,
    output: expect.stringMatching(/The time counts from the subscription.*\n.*\ntags /),
  })
})

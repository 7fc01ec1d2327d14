/**
 * Measures serfx with clusters that are too large for one machine: `npm run bench:scale`. A TestAgent simulates them.
 * It mostly runs in this process, and then the figures include its work. The run ends with status 1 if something is
 * lost, if memory is not freed, or if a cost grows faster than the work.
 */
import { manyConnections } from './connections'
import { manyEvents } from './events'
import { costGrowsWithWork } from './growth'
import { manyMembers } from './members'
import { membershipUnderChurn } from './membership'
import { manyAnswers } from './query'

async function main(): Promise<void> {
  await costGrowsWithWork() // First, because the others leave a large heap, which slows the garbage collector.
  await manyConnections()
  await manyMembers()
  await membershipUnderChurn()
  await manyAnswers()
  await manyEvents()
}

void main()

import type { Member } from '../../members/member'
import type { Cluster, ClusterAgent } from './cluster'

/** How many ms the other agents need to notice that an agent has stopped. Real agents need 4,000 to 6,000. */
const FAILED_AFTER = 1_000

/** Marks a member of a cluster as failed when its agent has stopped and does not come back. */
export class FailureDetector {
  /** Unlike `Cluster.agents`, this keeps an agent that has restarted alone, because the cluster still lists it. */
  readonly watched = new Set<ClusterAgent>()
  /** The members whose agents have stopped, until the cluster notices that. */
  private readonly suspects = new Set<Member>()

  constructor(private readonly cluster: Cluster) {}

  watch(agent: ClusterAgent): void {
    this.watched.add(agent)
    agent.watchers.add(this)
  }

  suspect(member: Member): void {
    if (this.isListedAlive(member)) this.suspects.add(member)
    this.startTimers()
  }

  /** Takes over from the detector of a cluster that has been merged into this one. */
  takeOver(other: FailureDetector): void {
    for (const agent of other.watched) {
      agent.watchers.delete(other)
      this.watch(agent)
    }
    for (const member of other.suspects) this.suspects.add(member)
    this.startTimers()
  }

  /** Each agent has its own timers, because a timer ends when its agent stops. Only the first one changes a member. */
  startTimers(): void {
    for (const member of this.suspects) {
      if (this.isBack(member)) this.suspects.delete(member)
      else {
        // The agent may be in another cluster by then.
        for (const agent of this.cluster.agents)
          agent.after(FAILED_AFTER, () => agent.visibleCluster.detector.confirm(member))
      }
    }
  }

  private confirm(suspect: Member): void {
    if (!this.suspects.delete(suspect) || this.isBack(suspect) || !this.isListedAlive(suspect)) return
    const member = this.cluster.members.get(suspect.name) ?? suspect
    this.cluster.change('member-failed', { ...member, status: 'failed' })
  }

  /** Whether the agent has restarted, or a successor runs in its place. */
  private isBack({ name, port }: Member): boolean {
    return [...this.watched].some(({ running, self }) => running && self.name === name && self.port === port)
  }

  /** It is not if it has left, or if an agent with another port has taken its name. */
  private isListedAlive({ name, port }: Member): boolean {
    const member = this.cluster.members.get(name)
    return member?.status === 'alive' && member.port === port
  }
}

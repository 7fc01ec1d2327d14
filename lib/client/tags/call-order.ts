import type { NodeTags, Tags } from './node-tags'

/** Knows whether the tags of one `keepTags` came before or after a `tags()` call began. */
export class CallOrder {
  /** How many calls had begun when the newest tags came. The first tags count from the subscription. */
  private earlierCalls: number
  /** The newest tags. `since` is how many calls had begun when the tag got this value. */
  private newest: Map<string, { value: string; since: number }> | undefined

  constructor(private readonly nodeTags: NodeTags) {
    this.earlierCalls = nodeTags.callCount
  }

  onTags(tags: Tags): void {
    const previous = this.newest
    if (previous) this.earlierCalls = this.nodeTags.callCount
    this.newest = new Map()
    for (const [tag, value] of Object.entries(tags)) {
      const known = previous?.get(tag)
      this.newest.set(tag, known?.value === value ? known : { value, since: this.earlierCalls })
    }
  }

  hasTagsAfter(callNumber: number): boolean {
    return this.earlierCalls >= callNumber
  }

  /** Whether the tag has had its value since before this call. */
  isUnchangedSince(callNumber: number, tag: string): boolean {
    return (this.newest?.get(tag)?.since ?? Infinity) < callNumber
  }
}

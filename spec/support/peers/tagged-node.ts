import type { ClientOptions } from 'serfx'
import { virtualClient } from './virtual-client'

export type Tags = Record<string, string>

/** A `virtualClient` whose agent has a node with tags. */
export function taggedNode(options: ClientOptions = {}) {
  const setUp = virtualClient(options)
  const { agent } = setUp
  const node = { tags: {} as Tags }
  agent.answers.set('stats', () => ({ body: { agent: { name: 'fake' }, tags: node.tags } }))
  agent.answers.set('tags', ({ body }) => {
    const { Tags, DeleteTags } = body as { Tags: Tags; DeleteTags: string[] }
    const kept = Object.entries(node.tags).filter(([key]) => !DeleteTags.includes(key))
    node.tags = { ...Object.fromEntries(kept), ...Tags }
    return {}
  })
  return { ...setUp, node }
}

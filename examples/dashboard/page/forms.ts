import type { Action, ShownMember } from '../state'
import type { Request } from './act'
import { countOf } from './text'

export interface Field {
  name: string
  label: string
  type?: 'number' | 'checkbox'
  placeholder?: string
  required?: boolean
  value?: string
  title?: string
}

/** What the button of a form would do now. It is disabled if there is no request. */
export interface Plan {
  button: string
  request?: Omit<Request, 'action'>
  /** A sentence that explains the button. */
  note?: string
}

export interface Form {
  title: string
  fields: readonly Field[]
  /** @param agent The name of the agent that the page shows. */
  plan: (
    typed: Readonly<Record<string, string>>,
    members: readonly ShownMember[],
    agent: string | undefined,
  ) => Plan
}

const PAYLOAD = { name: 'payload', label: 'Payload', placeholder: 'none' }

export const FORMS: Readonly<Partial<Record<Action, Form>>> = {
  query: {
    title: 'Query',
    fields: [
      { name: 'name', label: 'Query', placeholder: 'name', required: true },
      PAYLOAD,
      { name: 'nodes', label: 'Nodes', placeholder: 'all', title: 'Full names, separated by commas' },
      {
        name: 'tags',
        label: 'Tags',
        placeholder: 'all',
        title: 'Exact values, as in role=web zone=eu-west-1a',
      },
      { name: 'seconds', label: 'Seconds', type: 'number', value: '5', required: true },
    ],
    plan: planQuery,
  },
  event: {
    title: 'Event',
    fields: [
      { name: 'name', label: 'Event', placeholder: 'name', required: true },
      PAYLOAD,
      {
        name: 'coalesce',
        label: 'Coalesce',
        type: 'checkbox',
        title: 'If several events of this name come at once, only the last one is delivered',
      },
    ],
    plan: ({ name = '', payload = '', coalesce }) => ({
      button: 'Send event',
      request: {
        body: { name: name.trim(), payload, coalesce: coalesce === 'on' },
        doing: `Sending the event ${name}`,
        done: `Sent the event ${name}`,
      },
    }),
  },
  join: {
    title: 'Join',
    fields: [
      {
        name: 'addresses',
        label: 'Gossip addresses',
        placeholder: 'host:port or [IPv6]:port',
        required: true,
      },
    ],
    plan: ({ addresses: text = '' }) => {
      const addresses = text.split(/[\s,]+/).filter(Boolean)
      const listed = addresses.join(', ')
      return {
        button: 'Join',
        note: "Leave out this agent's own address, because joining itself counts as a success.",
        request: {
          body: { addresses },
          question: `Join ${listed}? The two clusters become one.`,
          doing: `Joining ${listed}`,
          // An agent reports success if it has reached any of them.
          done: `Joined ${addresses.length > 1 ? 'at least one of ' : ''}${listed}`,
        },
      }
    },
  },
  leave: {
    title: 'Leave',
    fields: [],
    plan: (_typed, _members, node) =>
      node === undefined
        ? { button: 'Leave' }
        : {
            button: `Make ${node} leave`,
            note: 'The agent leaves the cluster, and its process ends.',
            request: {
              body: { node },
              question: `Make ${node} leave the cluster? Its process then ends.`,
              doing: `Making ${node} leave`,
              done: `${node} has left the cluster`,
            },
          },
  },
}

function planQuery(typed: Readonly<Record<string, string>>, members: readonly ShownMember[]): Plan {
  const { name = '', payload = '', nodes = '', tags: text = '', seconds } = typed
  const refusal = (note: string): Plan => ({ button: 'Ask 0 nodes', note })
  const filterNodes = nodes.split(/[\s,]+/).filter(Boolean)
  const tags = new Map<string, string>()
  // A value may have spaces and commas, so a tag ends only where the next one begins.
  for (const pair of text
    .replace(/\s*=\s*/g, '=')
    .split(/[\s,]+(?=[^\s,=]+=|$)/)
    .filter(Boolean)) {
    const [, tag, value] = /^([^=]+)=(.+)$/.exec(pair) ?? []
    if (tag === undefined || value === undefined)
      return refusal(`Write each tag as in role=web, not “${pair}”.`)
    if (tags.has(tag)) return refusal(`A query can ask for only one value of ${tag}.`)
    tags.set(tag, value)
  }
  const asked = members.filter(
    (member) =>
      member.status === 'alive' &&
      (filterNodes.length === 0 || filterNodes.includes(member.name)) &&
      [...tags].every(([tag, value]) => member.tags[tag] === value),
  )
  if (asked.length === 0)
    return refusal('No alive member matches. Names and tags must be complete and exact.')
  return {
    button: `Ask ${countOf(asked.length, 'node')}`,
    request: {
      body: {
        name: name.trim(),
        payload,
        filterNodes,
        tags: Object.fromEntries(tags),
        timeout: 1_000 * Number(seconds),
      },
      doing: `Sending the query ${name}`,
      done: `Sent the query ${name}`,
    },
  }
}

import { promisify } from 'node:util'
import { map } from 'rxjs'
import { createClient, type Member } from 'serfx'
import { agentKinds, stopAll } from '../support/agents/agents'
import { observe } from '../support/observe/recording'

function editedCopy(member: Member): Member {
  const copy = structuredClone(member)
  Object.assign(copy.tags, { role: 'hidden' })
  return Object.assign(copy, { addr: '127.0.0.99' })
}

describe.each(agentKinds)('an edited copy of a member, on a $kind', ({ start }) => {
  it('changes nothing for other subscribers or for lookup', async () => {
    const agent = await start({ name: 'web-1', tags: { role: 'web' } })
    try {
      using client = createClient({ port: agent.port })
      const members$ = client.membership().pipe(map((members) => [...members.values()]))
      using editor = observe(members$.pipe(map((members) => members.map(editedCopy))))
      using other = observe(members$)
      await other.reaches(1)
      expect(editor.values[0]).toMatchObject([
        { name: 'web-1', addr: '127.0.0.99', tags: { role: 'hidden' } },
      ])
      expect(other.values[0]).toMatchObject([{ name: 'web-1', addr: '127.0.0.1', tags: { role: 'web' } }])
      expect(await promisify(client.lookup)('web.role.serf')).toMatchObject({ address: '127.0.0.1' })
    } finally {
      await stopAll(agent)
    }
  })
})

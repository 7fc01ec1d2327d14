import { ACTIONS } from '../../examples/dashboard/state'
import { SerfAgent } from '../support/agents/serf-agent'
import { until } from '../support/time/until'
import { API, connected } from './dashboard'

const PASSWORD = 'open: ü'

const basic = (login: string) => ({ Authorization: `Basic ${Buffer.from(login).toString('base64')}` })

it('the password guards everything but /healthz, with any user name', async () => {
  await using agent = await SerfAgent.start({ name: API })
  await using dashboard = await connected(agent, { password: PASSWORD, allow: ACTIONS })
  const { url } = dashboard
  const paths = ['', 'icon.svg', 'state?since=0', 'metrics']
  const send = (action: string, name: string, headers: object) =>
    fetch(url + action, {
      method: 'POST',
      headers: { 'Content-Type': 'application/json', ...headers },
      body: JSON.stringify({ name, payload: '', coalesce: false }),
    })

  for (const headers of [{}, basic('admin:'), basic('admin:open'), basic(`admin:${PASSWORD}!`)]) {
    const responses = await Promise.all([
      ...paths.map((path) => fetch(url + path, { headers })),
      ...ACTIONS.map((action) => send(action, 'without-login', headers)),
    ])
    for (const response of responses)
      expect([response.status, response.headers.get('WWW-Authenticate'), await response.json()]).toEqual([
        401,
        'Basic realm="Serf dashboard"',
        { error: 'The password is missing or wrong.' },
      ])
    expect((await fetch(`${url}healthz`, { headers })).status).toBe(200)
  }

  for (const user of ['', 'prometheus'])
    for (const path of paths)
      expect((await fetch(url + path, { headers: basic(`${user}:${PASSWORD}`) })).status).toBe(200)
  expect((await send('event', 'with-login', basic(`admin:${PASSWORD}`))).status).toBe(204)
  await until('the event', () => agent.log.includes('user-event: with-login'))
  expect(agent.log).not.toContain('without-login')
})

import { type Observable, of, retry, tap, throwError } from 'rxjs'
import { type Connection, type KeyReport, RpcError } from 'serfx'
import { type Agent, agentKinds, stopAll } from '../support/agents/agents'
import { refusalOf } from '../support/observe/failure'
import { opened } from '../support/agents/opened'
import { valueOf, valuesOf } from '../support/observe/values'

const FIRST = 'T9jncgl9mbLus+baTTa7q7nPSUrXwbDi2dhbtqir37s='
const SECOND = 'HvY8ubRZMgafUOWvrOadwOckVa1wN3QWAo46FVKbVN8='
const UNKNOWN = '5K9OtfP7efFrNKe5WCQvXvnaXJ5cWP0SvXiwe0kkjM4='

describe.each(agentKinds)('the keyring, on $kind', ({ kind, start, startCluster }) => {
  let cluster: readonly [Agent, Agent]
  let plain: Agent
  let connection: Connection

  beforeAll(async () => {
    ;[cluster, plain] = await Promise.all([
      startCluster({ name: 'one', authKey: 'key', encryptKey: FIRST }, { name: 'two', encryptKey: FIRST }),
      start({ name: 'plain' }),
    ])
    connection = await opened(cluster[0])
  })
  afterAll(async () => {
    connection.close()
    await stopAll(...cluster, plain)
  })

  const done: KeyReport = { keys: {}, messages: {}, numErr: 0, numNodes: 2, numResp: 2 }
  /**
   * On a busy machine, a node's answer can be lost or late, and its agent then waits until the deadline of 1.6 s. Only
   * after such a wait is a command sent again. Source: serf/keymanager.go, `streamKeyResp`.
   */
  const fromAll = (command$: Observable<KeyReport>): Observable<KeyReport> => {
    let sentAt = 0
    const wasTooSlow = (error: unknown): boolean => {
      const report = error instanceof RpcError ? (error.body as KeyReport) : undefined
      const isIncomplete = report !== undefined && report.numResp < report.numNodes
      return kind === 'serf agent' && isIncomplete && performance.now() - sentAt > 1_500
    }
    return command$.pipe(
      tap({ subscribe: () => (sentAt = performance.now()) }),
      retry({
        count: 5,
        delay: (error: unknown) => (wasTooSlow(error) ? of('again') : throwError(() => error)),
      }),
    )
  }
  const listed = async () => (await valueOf(connection.listKeys().pipe(fromAll))).keys

  it('exchanges the key of the whole cluster', async () => {
    expect(await valuesOf(connection.listKeys().pipe(fromAll))).toEqual([{ ...done, keys: { [FIRST]: 2 } }])
    for (const [old, next] of [
      [FIRST, SECOND],
      [SECOND, FIRST],
    ] as const) {
      expect(await valuesOf(connection.installKey(next).pipe(fromAll))).toEqual([done])
      expect(await listed()).toEqual({ [FIRST]: 2, [SECOND]: 2 })
      expect(await valuesOf(connection.useKey(next).pipe(fromAll))).toEqual([done])
      expect(await valuesOf(connection.removeKey(old).pipe(fromAll))).toEqual([done])
      expect(await listed()).toEqual({ [next]: 2 })
    }
  })

  it('accepts a key that is installed already, and the removal of an unknown one', async () => {
    expect(await valuesOf(connection.installKey(FIRST).pipe(fromAll))).toEqual([done])
    expect(await valuesOf(connection.removeKey(UNKNOWN).pipe(fromAll))).toEqual([done])
    expect(await listed()).toEqual({ [FIRST]: 2 })
  })

  // In Serf 0.11.0, these errors begin in lower case. Source: memberlist 0.7.0, keyring.go.
  it.each<[string, (keyring: Connection) => Observable<KeyReport>, RegExp]>([
    ['use-key', (keyring) => keyring.useKey(UNKNOWN), /^[Rr]equested key is not in the keyring$/],
    ['remove-key', (keyring) => keyring.removeKey(FIRST), /^[Rr]emoving the primary key is not allowed$/],
    ['install-key', (keyring) => keyring.installKey('c2hvcnQ='), /^key size must be 16, 24 or 32 bytes$/],
  ])('%s errors with the reason of each node on body', async (command, send, words) => {
    // What is sent right behind finds its own reply: the body of the failed one must not shift it.
    const [refusal, stats] = await Promise.all([
      refusalOf(cluster[0], send(connection).pipe(fromAll)),
      valueOf(connection.stats()),
    ])
    expect(refusal).toMatchObject({ code: 'AGENT_ERROR', command })
    const reason = (refusal.body as KeyReport).messages['one'] ?? ''
    expect(reason).toMatch(words)
    expect(refusal.message).toContain(`2/2 nodes reported failure (${reason})`)
    expect(refusal.message.split(reason)).toHaveLength(2)
    const messages = { one: reason, two: reason }
    expect(refusal.body).toEqual({ keys: {}, messages, numErr: 2, numNodes: 2, numResp: 2 })
    expect(stats.agent.name).toBe('one')
    expect(await listed()).toEqual({ [FIRST]: 2 })
  })

  it.each(['installKey', 'useKey', 'removeKey'] as const)(
    '%s refuses an empty key at the call, and the agent one that is not base64',
    async (method) => {
      expect(() => connection[method]('')).toThrow(TypeError)
      const refusal = await refusalOf(cluster[0], connection[method]('not base64'))
      expect(refusal).toMatchObject({ code: 'AGENT_ERROR' })
      expect(refusal.message).toContain('illegal base64 data')
      expect(refusal.body).toEqual({ keys: {}, messages: {}, numErr: 0, numNodes: 0, numResp: 0 })
    },
  )

  it('errors without encryption, shows no key, and the connection goes on', async () => {
    using unencrypted = await opened(plain)
    for (const [refused$, reason] of [
      [unencrypted.installKey(FIRST), 'No keyring to modify'],
      [unencrypted.listKeys(), 'Keyring is empty'],
    ] as const) {
      const refusal = await refusalOf(plain, refused$.pipe(fromAll))
      expect(refusal.message).toContain('1/1 nodes reported failure')
      expect(refusal.message).not.toContain(FIRST)
      expect(refusal.body).toMatchObject({ messages: { plain: expect.stringContaining(reason) }, numErr: 1 })
    }
    expect(await valueOf(unencrypted.members())).toMatchObject([{ name: 'plain' }])
  })

  // On a TestAgent, every node that is listed as alive answers.
  if (kind === 'serf agent') {
    it('reports how many nodes did not answer', async () => {
      await cluster[1].stop()

      const refusal = await refusalOf(cluster[0], connection.listKeys())

      expect(refusal).toMatchObject({ code: 'AGENT_ERROR', command: 'list-keys' })
      expect(refusal.message).toContain('1/2 nodes reported success')
      expect(refusal.body).toEqual({ keys: { [FIRST]: 1 }, messages: {}, numErr: 0, numNodes: 2, numResp: 1 })
    })
  }
})

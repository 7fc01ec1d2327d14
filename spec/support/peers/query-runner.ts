import { asyncScheduler, defer, NEVER, type Observable, of, throwError } from 'rxjs'
import type { Member, MemberStatus, QueryAck, QueryResponse } from 'serfx'
import { Commands } from '../../../lib/commands/commands'
import type { Call, Steps } from '../../../lib/protocol/call'
import type { Clock } from '../../../lib/support/clock'
import { memberOf } from '../agents/member-of'

export type Answer = QueryAck | QueryResponse
export const response = (from: string, text = ''): QueryResponse => ({
  type: 'response',
  from,
  payload: Buffer.from(text),
  text,
})
export const ack = (from: string): QueryAck => ({ type: 'ack', from })

/** Members from entries such as `a` or `b failed`. The default status is alive. */
export const listed = (...entries: string[]): Member[] =>
  entries.map((entry) => {
    const [name = '', status = 'alive'] = entry.split(' ')
    return memberOf(name, { status: status as MemberStatus })
  })

/** Runs in virtual time inside `marbles`. */
const rxjsClock: Clock = {
  now: () => asyncScheduler.now(),
  after(delay, callback) {
    const scheduled = asyncScheduler.schedule(callback, delay)
    return { ref: () => undefined, cancel: () => scheduled.unsubscribe() }
  },
}

/**
 * The commands of a connection or client, without an agent. It lists these members, answers queries as the spec says,
 * and notes what else it was asked.
 * @param selected The members that a filter selects.
 */
export class QueryRunner extends Commands {
  readonly asked: string[] = []
  /** What a query is answered with. */
  answers$: Observable<Answer> = NEVER

  constructor(
    private readonly all: Member[] | Error,
    private readonly selected = all,
  ) {
    super()
  }

  protected runSteps<T>(_command: string, steps: Steps<T>): Observable<T> {
    return steps((call) => this.run(call), rxjsClock)
  }

  protected run<T>({ command, body }: Call<T>): Observable<T> {
    return defer((): Observable<unknown> => {
      if (command === 'query') return this.answers$
      this.asked.push(`${command} ${JSON.stringify(body)}`)
      const members = command === 'members' ? this.all : this.selected
      return members instanceof Error ? throwError(() => members) : of(members)
    }) as Observable<T>
  }
}

import {
  AsyncSubject,
  defer,
  map,
  merge,
  NEVER,
  type Observable,
  of,
  ReplaySubject,
  share,
  take,
  takeUntil,
  tap,
} from 'rxjs'
import { isUnsent, type SerfError } from '../../errors'
import type { Run } from '../../protocol/call'
import { leaveCall } from '../../protocol/calls/agent'
import { inSubscriberContext } from '../../support/async-context'
import { Broadcast } from '../../support/broadcast'
import { after$, type Clock } from '../../support/clock'
import { nextTurn } from '../../support/next-turn'
import { clientClosed, drainTimedOut, type EndedBy } from '../client-errors'
import type { ConnectionUsers } from '../reconnecting/connection-users'
import type { StatusMachine } from '../status'
import type { OwedAnswers } from './owed-answers'

/**
 * - `open`: everything may begin.
 * - `answering`: a drain has ended the streams. Commands may still begin, because an answer to a query may need them.
 * - `finishing`: all queries are answered. Nothing may begin, and the commands in flight finish.
 * - `closed`: nothing runs any more.
 */
type Phase = 'open' | 'answering' | 'finishing' | 'closed'

interface LifecycleParts {
  /** The addresses of the agents, for messages. */
  readonly addressText: string
  readonly clock: Clock
  readonly status: StatusMachine
  readonly users: ConnectionUsers
  readonly answers: OwedAnswers
}

/** Ends a client, by `close`, `drain` or `leave`. All other parts follow `streamsEnd$` and `closed$`. */
export class Lifecycle {
  private phase: Phase = 'open'
  /** The error of everything that is refused or interrupted. Set in every phase but `open`. */
  private reason: SerfError | undefined
  private readonly streamsEnd = new Broadcast<void>()
  private readonly draining = new Broadcast<void>()
  private readonly closed = new AsyncSubject<SerfError>()
  private leaving$: Observable<void> | undefined

  /** Emits when the client begins to end, in whichever way, so that everything endless completes. */
  readonly streamsEnd$: Observable<void> = this.streamsEnd
  /** Emits right after that, and completes. So `takeUntil` does not cut off a stream's last values. Replayed. */
  readonly draining$: Observable<void> = defer(() =>
    this.phase === 'open' ? this.draining.pipe(take(1)) : of(undefined),
  )
  /** Emits the reason when the client has ended, and completes. Always comes after `draining$`. Replayed. */
  readonly closed$: Observable<SerfError> = this.closed

  constructor(private readonly parts: LifecycleParts) {}

  /** The error of a stream or command that begins now; `undefined` if it may begin. */
  refusalOf({ endless }: { endless: boolean }): SerfError | undefined {
    return this.phase === 'answering' && !endless ? undefined : this.reason
  }

  close(by: EndedBy): void {
    if (this.phase === 'closed') return
    const reason = this.beginEnd('closed', by)
    this.parts.users.close()
    this.closed.next(reason)
    this.closed.complete()
  }

  /**
   * See `Client.drain`.
   * @param limit If the client is still open after this many ms, closes it; 0 is no limit.
   */
  drain(limit: number): Observable<void> {
    const { addressText, answers, clock, users } = this.parts
    return defer(() => {
      let unfinished: readonly string[] = []
      const giveUp = (): void => {
        answers.giveUpUnanswered()
        unfinished = users.names
        this.close('drain()')
      }
      // The limit holds even if the subscriber leaves, because the drain goes on.
      if (limit > 0) after$(limit, clock).pipe(takeUntil(this.closed$)).subscribe(giveUp)
      this.beginDrain()
      return this.closed$.pipe(
        map(() => {
          if (unfinished.length > 0) throw drainTimedOut(addressText, limit, unfinished)
        }),
        inSubscriberContext,
      )
    })
  }

  /**
   * See `Client.leave`. An agent that has received the command exits even if it replies with an error, and a second
   * `leave` makes it exit at once, without telling the cluster. Source: agent/ipc.go, `handleLeave`. So all subscribers
   * share one command, and once that is sent, it goes on without them.
   */
  leave(run: Run): Observable<void> {
    let sent = false
    const end = (): void => this.close('leave()')
    return (this.leaving$ ??= run(leaveCall(() => (sent = true))).pipe(
      tap({ next: end, error: (error: unknown) => isUnsent(error) || end() }),
      share({
        connector: () => new ReplaySubject<void>(1),
        resetOnRefCountZero: () => (sent ? NEVER : of('cancel')),
      }),
      inSubscriberContext,
    ))
  }

  /** Changes the phase before it completes the streams, because `repeat()` subscribes again at once. */
  private beginEnd(phase: Phase, by: EndedBy): SerfError {
    const reason = clientClosed(this.parts.addressText, by)
    this.phase = phase
    this.reason = reason
    // If a subscriber calls `close()` meanwhile, that call reaches the remaining subscribers before it closes.
    this.streamsEnd.next()
    this.draining.next()
    return reason
  }

  private beginDrain(): void {
    if (this.phase !== 'open') return
    const { answers, status, users } = this.parts
    this.beginEnd('answering', 'drain()')
    answers.holdForUnanswered()
    // A program may need several commands, one after the other, to answer a query. Between two of them the connection
    // has no users, so this checks in the next turn, when the next command has begun.
    merge(status.status$, users.released$).subscribe(() => nextTurn(() => this.closeWhenDone()))
  }

  private closeWhenDone(): void {
    const { answers, status, users } = this.parts
    if (this.phase === 'closed' || !answers.areDone) return
    this.phase = 'finishing'
    // While the first connection keeps failing, some calls wait without a limit. A drain must not wait for them.
    const cannotConnect = status.current === 'reconnecting' && !status.wasEverReady
    if (cannotConnect || users.isEmpty) this.close('drain()')
  }
}

/** Notices commands that are never subscribed, such as `await client.event('deploy')`, which sends nothing. */
/* eslint-disable @typescript-eslint/no-deprecated -- RxJS 7 has no other way than `lift` to follow a `pipe` */
import { Observable, type Operator, type Subscription } from 'rxjs'
import { warnAtExit, warnOnce } from './warning'

/** How long after an `await` a command may still be subscribed without a warning, in ms. */
const DELAY = 1_000
/** A program may prepare any other command and never need it. These are only made for their effect. */
const HAS_EFFECT = /^(event|tags|keepTags|join|forceLeave|(install|use|remove)Key)$/

/** One call of a method. The commands that `pipe` makes from it share this object. */
interface MethodCall {
  readonly method: string
  subscribed: boolean
}

/** The calls that should be subscribed at once, each with the timer of its warning. */
const expected = new Map<MethodCall, NodeJS.Timeout>()
/** The latest call, unless any command has been subscribed since. */
let latest: MethodCall | undefined
let anySubscribed = false
let watchesExit = false

/** An Observable that behaves exactly like its source. */
export class Command<T> extends Observable<T> {
  constructor(
    private readonly source$: Observable<T>,
    private readonly call: MethodCall,
  ) {
    super()
  }

  static of<T>(method: string, source$: Observable<T>): Command<T> {
    const call = { method, subscribed: false }
    remember(call)
    return new Command(source$, call)
  }

  /** For an Observable that exists whether or not a program wants it. It only counts as used once it is piped. */
  static constant<T>(name: `${string}$`, source$: Observable<T>): Command<T> {
    return new Command(source$, { method: name, subscribed: false })
  }

  /** Warns unless the command is subscribed within a second. */
  expectSubscription(): this {
    const { call } = this
    if (call.subscribed || expected.has(call)) return this
    const timer = setTimeout(() => {
      expected.delete(call)
      warnOnce(neverSubscribed(call))
    }, DELAY)
    expected.set(call, timer)
    // In jsdom, a timer is a number.
    ;(timer as Partial<NodeJS.Timeout>).unref?.()
    return this
  }

  /**
   * `await` reads this property. It must stay `undefined`: with a method, an async function that returns a command
   * would resolve with its value, and no longer with the command.
   */
  get then(): undefined {
    this.expectSubscription()
    return undefined
  }

  override subscribe(...observer: unknown[]): Subscription {
    const { call } = this
    call.subscribed = anySubscribed = true
    latest = undefined
    if (expected.size > 0) {
      clearTimeout(expected.get(call))
      expected.delete(call)
    }
    return this.source$.subscribe(...(observer as []))
  }

  override lift<R>(operator?: Operator<T, R>): Observable<R> {
    // The Observable of `multicast` and `publish` borrows this method from its source.
    if (!(this instanceof Command)) return super.lift(operator)
    if (!this.call.subscribed) remember(this.call)
    return new Command(this.source$.lift(operator), this.call)
  }
}

function remember(call: MethodCall): void {
  if (!watchesExit) process.once('exit', warnOfUnsent)
  watchesExit = true
  latest = call
}

function warnOfUnsent(status: number): void {
  for (const call of expected.keys()) warnAtExit(neverSubscribed(call))
  if (latest && status === 0 && (!anySubscribed || HAS_EFFECT.test(latest.method)))
    warnAtExit(neverSubscribed(latest))
}

function neverSubscribed({ method }: MethodCall): string {
  const [name, call] = method.endsWith('$') ? [method, `${method}.pipe(…)`] : [`${method}()`, `${method}(…)`]
  return (
    `${name} has done nothing, because nobody has subscribed to it. It is an Observable, not a promise: ` +
    `write ${call}.subscribe(), or await firstValueFrom(${call}) with firstValueFrom from rxjs.`
  )
}

import { Operation } from '../../../lib/client/running/operation'

/** Lets every call of this command wait without a limit. */
export function removeTimeout(command: string): void {
  const start = Reflect.get(Operation.prototype, 'start')
  Operation.prototype.start = function (this: Operation<unknown>, since?: number): void {
    if (this['call'].command === command) Object.assign(this, { timeout: 0 })
    start.call(this, since)
  }
}

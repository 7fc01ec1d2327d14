/** Plants a fault that the random sequences must find: after a failover, the map stays with the first agent. */
import type { Channel } from '../../../lib/connection/channel'
import { Operation, type OperationParts } from '../../../lib/client/running/operation'

const firstChannels = new WeakMap<OperationParts, Channel>()
const onConnected = Reflect.get(Operation.prototype, 'onConnected')

Operation.prototype.onConnected = function (this: Operation<unknown>, channel: Channel): void {
  const first = firstChannels.get(this['parts']) ?? channel
  firstChannels.set(this['parts'], first)
  const goesBack = this['call'].command === 'members' && channel.address !== first.address
  // The first channel is closed, so the call needs a new connection to that agent.
  if (goesBack) Object.assign(this, { call: { ...this['call'], ownConnection: true } })
  onConnected.call(this, goesBack ? first : channel)
}

import { map, type Observable } from 'rxjs'
import type { Connection } from 'serfx'
import type { CommandName } from '../../../lib/protocol/commands'

/** How to run each command of Serf. The compiler asks for an entry when there is a new one. */
export const everyCommand: Readonly<Record<CommandName, (connection: Connection) => Observable<unknown>>> = {
  handshake: (connection) => connection.handshake(),
  auth: (connection) => connection.auth('key'),
  event: (connection) => connection.event('deploy'),
  'force-leave': (connection) => connection.forceLeave('nobody'),
  join: (connection) => connection.join([]),
  members: (connection) => connection.members(),
  'members-filtered': (connection) => connection.membersFiltered({ name: 'nobody' }),
  stream: (connection) => connection.stream(),
  monitor: (connection) => connection.monitor('info'),
  // A client sends it when a stream is unsubscribed. It has no method of its own.
  stop: (connection) => connection.request('stop', { Stop: 1 }).pipe(map(() => undefined)),
  leave: (connection) => connection.leave(),
  'install-key': (connection) => connection.installKey('T9jncgl9mbLus+baTTa7q7nPSUrXwbDi2dhbtqir37s='),
  'use-key': (connection) => connection.useKey('T9jncgl9mbLus+baTTa7q7nPSUrXwbDi2dhbtqir37s='),
  'remove-key': (connection) => connection.removeKey('T9jncgl9mbLus+baTTa7q7nPSUrXwbDi2dhbtqir37s='),
  'list-keys': (connection) => connection.listKeys(),
  tags: (connection) => connection.tags({ role: 'web' }),
  query: (connection) => connection.query('uptime'),
  respond: (connection) => connection.respond(1),
  stats: (connection) => connection.stats(),
  'get-coordinate': (connection) => connection.getCoordinate('nobody'),
}

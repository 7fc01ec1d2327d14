import { firstValueFrom } from 'rxjs'
import { createClient } from 'serfx'
import { task } from '../measure.mjs'
import { nameAsked } from '../wire.mjs'

export const client = createClient({ host: '127.0.0.1', port: task.port, authKey: '' })
await firstValueFrom(client.membersFiltered({ name: nameAsked(0) })) // A client connects at its first command.

// Sends a user event to every member.
//
//   npx tsx examples/user-event.ts deploy v1.2.3
//
// `sent` only means that the agent has accepted the event. It does so even if it is alone or cut off.
import { connect } from 'serfx'
import { printError } from './terminal/print-error'

const [name = 'hello', payload = ''] = process.argv.slice(2)

// Without `coalesce: false`, agents may wait for 3 s, and deliver only the last event of each name.
connect(({ event }) => event(name, payload, { coalesce: false })).subscribe({
  next: () => console.log(`sent ${name}`),
  error: printError,
})

// Deploys a version to one group of members after another, and stops at the first failure.
//
//   npx tsx examples/rolling-deploy.ts v1.2.3 --members 12 --wave stage=canary --wave stage=main
//
// A wave is all alive members with a tag. Each gets the query `deploy` with the version, and has to answer `ok` before
// the deadline (--timeout, in ms). Otherwise the program ends with status 1, and later waves are not deployed. A wave
// does not begin if one of its members has failed. The agents start examples/deploy-handler.mjs, which installs the
// version.
//
// All members of a wave deploy at the same time, so no wave may contain all nodes of a service. There is no pause
// between the waves. So before the handler answers `ok`, it must wait until its service accepts requests, and then 15 s
// more, until the load balancers use the node again. --timeout has to cover that too.
//
// A member that is in two waves is deployed twice, so use one tag for all waves. With --members, nothing begins unless
// that many members are alive. Without it, nobody notices if the agent is alone, or has forgotten a failed member in a
// restart.
import { parseArgs } from 'node:util'
import { connect, type Connection } from 'serfx'
import { concat, ignoreElements, type Observable, tap } from 'rxjs'
import { showProgress } from './rolling-deploy/show-progress'
import { deployTo, type Wave } from './rolling-deploy/wave'
import { printError } from './terminal/print-error'

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    wave: { type: 'string', multiple: true, default: [] },
    members: { type: 'string', default: '1' },
    timeout: { type: 'string', default: '60000' },
  },
})

function waveOf(text: string): Wave {
  const [, tag, value] = /^([^=]+)=(.+)$/.exec(text) ?? []
  if (tag === undefined || value === undefined) throw new Error(`--wave ${text} is not TAG=VALUE`)
  return { tag, value }
}

const [version] = positionals
const waves = values.wave.map(waveOf)
if (version === undefined || waves.length === 0)
  throw new Error('usage: rolling-deploy.ts VERSION --wave TAG=VALUE ...')
const deployment = { version, timeout: Number(values.timeout) }

const checkMembers = ({ membersFiltered }: Connection): Observable<never> =>
  membersFiltered({ status: 'alive' }).pipe(
    tap(({ length }) => {
      if (!(length >= Number(values.members)))
        throw new Error(`only ${length} of ${values.members} members are alive`)
    }),
    ignoreElements(),
  )

// `concat` begins a wave when the one before has completed, and an error ends the deployment.
connect((connection) =>
  concat(checkMembers(connection), ...waves.map((wave) => deployTo(connection, wave, deployment))),
).subscribe({
  next: (progress) => process.stdout.write(showProgress(progress, process.stdout.isTTY)),
  complete: () => console.log(`${version} is deployed`),
  error: (error: unknown) => {
    if (process.stdout.isTTY) console.log()
    printError(error)
  },
})

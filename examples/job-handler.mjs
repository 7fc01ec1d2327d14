#!/usr/bin/env node
// Controls a job that takes five minutes, much longer than a handler may run:
//
//   serf agent -event-handler "query:bash_test=$PWD/examples/job-handler.mjs"
//   serf query -no-ack bash_test start
//
// Instead of `start`, you can then send `check`, `tail`, `stop` or `restart`.
//
// The state and the output of the job are in $JOB_FOLDER, by default ~/.serfx-jobs. Do not let other users write there:
// they could change the state file, and `kill` would end another process.
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { events$, ofQuery, respond } from 'serfx/handler'
import { AsyncJob, jobControl } from 'serfx/jobs'

// Not os.homedir(), which throws in a container whose user has neither HOME nor an entry in /etc/passwd.
const folder = process.env.JOB_FOLDER ?? join(process.env.HOME ?? '.', '.serfx-jobs')

const job = new AsyncJob({
  name: 'bash_test',
  command: ['bash', '-c', 'for i in $(seq 1 300); do echo $i; sleep 1; done'],
  state: join(folder, 'bash_test.json'),
  stdout: join(folder, 'bash_test.log'),
  stderr: join(folder, 'bash_test.errors.log'),
})

const answer = (query) => {
  mkdirSync(folder, { recursive: true, mode: 0o700 })
  return jobControl(job)(query)
}
events$
  .pipe(ofQuery('bash_test'), respond(answer, { onError: ({ message }) => `failed: ${message}` }))
  .subscribe()

import { chmodSync, copyFileSync } from 'node:fs'
import { join } from 'node:path'
import which from 'which'
import { SPEC_TIMEOUT } from '../support/hosts/eventually'
import { Network } from '../support/hosts/network'
import { buildEntry } from '../support/run/jobs-entry'
import { needs } from '../support/run/needs'

jest.setTimeout(SPEC_TIMEOUT)

/** `hidepid` hides nothing from the group root, or from a process with capabilities. */
const WITH_HIDEPID = `
  mount -t proc -o hidepid=2 proc /proc
  exec setpriv --bounding-set=-all ${process.getuid?.() === 0 ? '--regid=65534 --clear-groups' : ''} "$@"`

/** Prints whether /proc shows the command, and the state in which the job ends. */
const PROGRAM = `
  const { existsSync } = require('node:fs')
  const { AsyncJob } = require('./jobs.cjs')
  const timeout = Number(process.argv[1])
  const job = new AsyncJob({ command: ['./sleep', '300'], state: 'state.json', timeout })
  job.start()
  let isShown
  const timer = setInterval(() => {
    const state = job.state()
    if (state.status === 'invoking') return
    if (isShown === undefined) {
      isShown = existsSync('/proc/' + state.pid)
      if (timeout === 0) job.stop()
    }
    if (state.status === 'running') return
    console.log(JSON.stringify({ isShown, ...state }))
    clearInterval(timer)
  }, 10)`

needs('linux').it.each([
  ['stop', 0, {}],
  ['timeout', 300, { timedOut: true }],
])('%s ends a command that /proc hides', async (_how, timeout, more) => {
  await using network = await Network.start(1)
  const host = network.host(1)
  buildEntry(host.folder)
  // A program that its user cannot read is hidden, like one with a file capability. Source: fs/exec.c, `would_dump`.
  copyFileSync(which.sync('sleep'), join(host.folder, 'sleep'))
  chmodSync(join(host.folder, 'sleep'), 0o111)
  const program = host.run([
    'sh',
    '-ec',
    WITH_HIDEPID,
    'sh',
    process.execPath,
    '-e',
    PROGRAM,
    String(timeout),
  ])
  const [printed = ''] = await program.succeeded()
  expect(JSON.parse(printed)).toMatchObject({
    isShown: false,
    status: 'finished',
    signal: 'SIGTERM',
    ...more,
  })
})

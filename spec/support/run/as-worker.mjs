// `node as-worker.mjs PROGRAM ARGUMENTS` runs a program as a worker of node:cluster, as `pm2 start -i` does. It passes
// signals on to the worker, and ends with the worker's status, or as a shell does with 128 plus the signal's number.
import cluster from 'node:cluster'
import { constants } from 'node:os'

const [exec, ...args] = process.argv.slice(2)
cluster.setupPrimary({ exec, args })
// Before the fork, because a spec sends its signal as soon as the worker is ready.
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => worker.kill(signal))
const worker = cluster.fork().process
worker.on('exit', (status, signal) => process.exit(status ?? 128 + constants.signals[signal]))

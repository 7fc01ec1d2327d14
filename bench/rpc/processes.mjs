/** The server and the drivers, each in a process of its own. */
import { fork } from 'node:child_process'
import { fileURLToPath } from 'node:url'

/** In ms. */
const DRIVER_TIMEOUT = 120_000

/** Starts a server that prepares the answers of a case. */
export async function startServer(data) {
  const child = start('server.mjs', {
    events: 0,
    responses: 0,
    members: 0,
    piece: 64 * 1024,
    ...data,
  })
  const { port } = await nextMessage(child)
  return { port, stop: () => child.disconnect() }
}

/** Returns what the driver has measured, or a `problem` if its figures do not count. */
export async function runDriver(driver, task) {
  const child = start(`drivers/${driver}.mjs`, task)
  const timer = setTimeout(() => child.kill(), DRIVER_TIMEOUT)
  try {
    const result = await nextMessage(child)
    return result.wrong > 0 ? { problem: `${result.wrong} wrong answers` } : result
  } catch (error) {
    return { problem: error.message }
  } finally {
    clearTimeout(timer)
  }
}

function start(script, argument) {
  return fork(fileURLToPath(new URL(script, import.meta.url)), [JSON.stringify(argument)])
}

function nextMessage(child) {
  return new Promise((resolve, reject) => {
    child.once('message', resolve)
    child.once('exit', (code, signal) =>
      reject(new Error(`it ended without a result: ${signal ?? `status ${code}`}`)),
    )
  })
}

import { execFile } from 'node:child_process'
import { cpSync, mkdtempSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { needs } from '../support/run/needs'
import { packedFolder } from '../support/run/packed'
import { withoutSerf } from '../support/run/processes'

/** Programs that were written against 0.2.0. They are never changed to make them pass. */
const folder = mkdtempSync(join(packedFolder(), 'released-'))
cpSync(join(__dirname, 'released'), folder, { recursive: true })

async function expectSuccess(name: string): Promise<void> {
  const program = promisify(execFile)(process.execPath, [join(folder, name)], {
    env: withoutSerf(process.env),
  })
  expect(await program).toEqual({ stdout: '', stderr: '' })
}

const TITLE = '%s, written against 0.2.0, does what it did'
it.concurrent.each(readdirSync(folder).filter((name) => name !== 'job.mjs'))(TITLE, expectSuccess)
needs('unix').it.concurrent.each(['job.mjs'])(TITLE, expectSuccess)

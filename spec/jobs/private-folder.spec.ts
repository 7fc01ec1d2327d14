import { execSync } from 'node:child_process'
import { chmodSync, mkdirSync, statSync, writeFileSync } from 'node:fs'
import { fromManual, replaced } from '../support/hosts/manual'
import { ended, JobFolder, startAndWait } from '../support/run/job-folder'
import { needs } from '../support/run/needs'
import { quote } from '../support/run/quote'

// This has only been tried with GNU's `install`.
needs('linux').it.each(['a new', 'an open'])("the manual's command makes %s folder private", async (kind) => {
  await using folder = new JobFolder()
  const backup = folder.at('backup')
  if (kind === 'an open') {
    mkdirSync(backup)
    chmodSync(backup, 0o755)
  }
  const asThisUser = replaced(replaced(fromManual('job-folder.sh'), 'sudo ', ''), 'root', '$(id -u)')
  execSync(replaced(asThisUser, '/var/lib/backup', quote(backup)))

  const job = folder.job({ command: 'echo secret', state: `${backup}/state.json`, stdout: `${backup}/log` })
  startAndWait(job)
  await ended(job)
  expect(folder.read('backup/log')).toBe('secret\n')
  expect(statSync(backup).mode & 0o777).toBe(0o700)
})

needs('unix').it('a new log is private, and an existing one keeps its mode', async () => {
  await using folder = new JobFolder()
  const [stdout, stderr] = [folder.at('new'), folder.at('shipped')]
  writeFileSync(stderr, '')
  chmodSync(stderr, 0o644)
  const job = folder.job({ command: 'echo secret; echo error >&2', stdout, stderr })
  startAndWait(job)
  await ended(job)
  expect([stdout, stderr].map((file) => statSync(file).mode & 0o777)).toEqual([0o600, 0o644])
  expect([folder.read('new'), folder.read('shipped')]).toEqual(['secret\n', 'error\n'])
})

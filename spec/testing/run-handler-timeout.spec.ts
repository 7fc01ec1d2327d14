// The specs fire the timer themselves, so a script always gets far enough first, however slow the machine is.
import childProcess, { type ChildProcess } from 'node:child_process'
import type { Socket } from 'node:net'
import { type HandlerSettings, runHandler } from 'serfx/testing'
import type * as RealTimeout from '../../lib/testing/real-timeout'
import type * as ShellRun from '../../lib/testing/scripts/shell-run'
import { needs } from '../support/run/needs'
import { scriptFolder } from '../support/run/packed'
import { endProcess, isAlive } from '../support/run/processes'
import { until } from '../support/time/until'

const cwd = scriptFolder('handler')
const query = { type: 'query', name: 'load' } as const

afterEach(() => jest.restoreAllMocks())

/** On Unix, the shell of `runHandler` reports the end of the script on its stderr. */
const hasEnded = ({ exitCode, stderr }: ChildProcess): boolean =>
  exitCode !== null || Boolean((stderr as Socket | null)?.bytesRead)

/** Runs a script that prints a pid. The timeout comes after that, and with `ends` also after the script's end. */
async function timedOut(
  command: string,
  { ends = false, ...settings }: HandlerSettings & { ends?: boolean } = {},
) {
  const timer = jest
    .spyOn(jest.requireActual<typeof RealTimeout>('../../lib/testing/real-timeout'), 'realTimeout')
    .mockReturnValue(() => undefined)
  const outputs = jest.spyOn(
    jest.requireActual<typeof ShellRun>('../../lib/testing/scripts/shell-run'),
    'collectOutput',
  )
  const shells = jest.spyOn(childProcess, 'spawn')
  const result = runHandler(command, query, { cwd, ...settings })
  const [delay, fire] = await until('the timer is set', () => timer.mock.calls[0])
  const output = outputs.mock.results[0]?.value as () => Buffer
  try {
    await until('the script prints a pid', () => output().includes('\n'), 50_000)
    if (ends) await until('the script ends', () => hasEnded(shells.mock.results[0]?.value as ChildProcess))
  } finally {
    fire()
  }
  return { ...(await result), delay, pid: Number(output()) }
}

const NOT_ENDED = 'the script has not ended within'
const STILL_OPEN = 'a process that the script has started still has its output open after'

async function expectKilled(command: string, exitStatus: number | undefined, words: string) {
  const { pid, ...result } = await timedOut(command, { timeout: 3_000, ends: exitStatus !== undefined })
  const explanation = `${words} 3000 ms. The output ends with:\n${pid}`
  expect(result).toMatchObject({
    answer: undefined,
    reason: 'TIMEOUT',
    explanation,
    exitStatus,
    delay: 3_000,
  })
  await until('the child has ended', () => !isAlive(pid))
}

describe('runHandler', () => {
  needs('unix').it.each([
    ['sleep 600 & echo $!; wait', undefined, NOT_ENDED],
    ['sleep 600 & echo $!', 0, STILL_OPEN],
  ])('kills the processes of `%s` at the timeout', expectKilled)
  needs('linux').it.each([[`timeout 600 sh -c 'echo $$; exec sleep 600'`, undefined, NOT_ENDED]])(
    'kills the processes of `%s` at the timeout',
    expectKilled,
  )

  it('kills a script and its child at the timeout, which is 10 s by default', async () => {
    const { reason, exitStatus, delay, pid } = await timedOut('node tool.cjs child inherit wait')
    expect([reason, exitStatus, delay]).toEqual(['TIMEOUT', undefined, 10_000])
    await until('the child has ended', () => !isAlive(pid))
  })

  it('resolves at the timeout if a script has ended, but its child keeps the output open', async () => {
    const { reason, exitStatus, pid } = await timedOut('node tool.cjs child inherit', { ends: true })
    // On Windows, the timeout misses a process whose parent has ended.
    if (process.platform === 'win32') endProcess(pid)
    expect([reason, exitStatus]).toEqual(['TIMEOUT', 0])
  })

  needs('unix').it(
    'resolves at the timeout if the system refuses to signal a group, as macOS can',
    async () => {
      const kill = jest.spyOn(process, 'kill').mockImplementationOnce((...args) => {
        process.kill(...args)
        throw Object.assign(new Error('kill EPERM'), { code: 'EPERM' })
      })
      expect(await runHandler('sleep 600', query, { timeout: 100 })).toMatchObject({ reason: 'TIMEOUT' })
      expect(kill).toHaveBeenCalled()
    },
  )
})

import { mkdirSync, symlinkSync } from 'node:fs'
import type { AsyncJobOptions } from 'serfx/jobs'
import { ended, JobFolder, startAndWait } from '../support/run/job-folder'
import { needs } from '../support/run/needs'

const { describe } = needs('unix')

describe("a job's PWD", () => {
  let folder: JobFolder
  beforeEach(() => {
    folder = new JobFolder()
    mkdirSync(folder.at('releases/v1'), { recursive: true })
    symlinkSync(folder.at('releases/v1'), folder.at('current'))
  })
  afterEach(() => folder[Symbol.asyncDispose]())

  /** What a job prints whose handler has this `PWD`. A shell would correct the variable itself. */
  async function outputOf(PWD: string | undefined, options: Partial<AsyncJobOptions>): Promise<string> {
    const job = folder.job({ command: ['printenv', 'PWD'], stdout: folder.at('out'), ...options })
    const env: NodeJS.ProcessEnv = { ...process.env, PWD }
    if (PWD === undefined) delete env.PWD
    const inherited = jest.replaceProperty(process, 'env', env)
    startAndWait(job)
    inherited.restore()
    expect(await ended(job)).toMatchObject({ status: 'finished' })
    return folder.read('out').trimEnd()
  }

  it.each([
    ['another folder', '/'],
    ['a folder that has been removed', '/no/such/folder'],
    ['nothing', ''],
  ])('is its cwd if that of the handler names %s', async (_, PWD) => {
    expect(await outputOf(PWD, { cwd: folder.at('releases/v1') })).toBe(folder.at('releases/v1'))
  })

  it('is its cwd if the handler has none, as under systemd', async () => {
    expect(await outputOf(undefined, { cwd: folder.at('current') })).toBe(folder.at('releases/v1'))
  })

  it('is its cwd if `environment` names another folder, as a copy of process.env does', async () => {
    const options = { cwd: folder.at('releases/v1'), environment: { PWD: '/' } }
    expect(await outputOf(undefined, options)).toBe(folder.at('releases/v1'))
  })

  it.each(['current', 'releases/v1'])('keeps a link that leads to the cwd %s, for `cd ..`', async (cwd) => {
    const options = { cwd: folder.at(cwd), command: 'cd .. && pwd' }
    expect(await outputOf(folder.at('current'), options)).toBe(folder.path)
  })

  it('is that of the handler if the job has no cwd', async () => {
    expect(await outputOf('/', {})).toBe('/')
  })

  it('stays unset if the handler has none, and the job has no cwd', async () => {
    expect(await outputOf(undefined, { command: ['env'] })).not.toMatch(/^PWD=/m)
  })

  it.each(['/', undefined])(
    'stays unset if `environment` removes it, and the handler has %p',
    async (PWD) => {
      expect(await outputOf(PWD, { cwd: folder.path, environment: { PWD: undefined } })).toBe('')
    },
  )
})

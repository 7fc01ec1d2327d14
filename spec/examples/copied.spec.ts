import { cpSync, globSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { TestAgent } from 'serfx/testing'
import { copyPackages, packedFolder } from '../support/run/packed'
import { runScript } from '../support/run/run-script'
import { BUILD_SPEC_TIMEOUT, runToEnd } from '../support/run/run-to-end'

const root = join(__dirname, '../..')
const examples = join(root, 'examples')
const project = mkdtempSync(join(packedFolder(), 'copied-'))

jest.setTimeout(BUILD_SPEC_TIMEOUT)

beforeAll(() => {
  for (const file of globSync(['**/*.mts', 'pipeline.*'], { cwd: examples }))
    cpSync(join(examples, file), join(project, file))
  writeFileSync(join(project, 'package.json'), '{ "type": "commonjs" }') // as from `npm init`
})

async function expectMembers(file: string): Promise<void> {
  await using agent = await TestAgent.start({ name: 'web-1' })
  const env = { SERF_RPC_ADDR: `${agent.host}:${agent.port}` }
  const { status, stdout, stderr } = await runScript(join(project, file), { env })
  expect({ status, stderr }).toEqual({ status: 0, stderr: '' })
  expect(String(stdout)).toMatch(/^web-1 /m)
}

it('a copy of an example runs with plain node', () => expectMembers('members.mts'))

it('tsc compiles a copy with the settings of the README, and finds nothing that Node cannot run', async () => {
  const readme = readFileSync(join(examples, 'README.md'), 'utf8')
  const settings = Array.from(readme.matchAll(/`("\w+": [^`]+)`/g), ([, setting]) => setting)
  const compilerOptions = {
    ...(JSON.parse(`{ ${settings.join(', ')} }`) as object),
    outDir: 'out',
    erasableSyntaxOnly: true,
    verbatimModuleSyntax: true,
    skipLibCheck: true,
  }
  writeFileSync(join(project, 'tsconfig.json'), JSON.stringify({ compilerOptions }))
  copyPackages(
    project,
    ['api', 'context-async-hooks', 'sdk-trace'].map((name) => `@opentelemetry/${name}`),
  )
  const tsc = join(root, 'node_modules/@typescript/native/bin/tsc')
  expect(runToEnd(process.execPath, [tsc], { cwd: project })).toMatchObject({ status: 0, stdout: '' })
  await expectMembers('out/members.mjs')
})

import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

const root = join(__dirname, '../..')
const page = readFileSync(join(root, 'docs/api.md'), 'utf8')
const api = readdirSync(join(root, 'spec/package/api'))
  .map((report) => readFileSync(join(root, 'spec/package/api', report), 'utf8'))
  .join('')

const namesIn = (text: string, pattern: RegExp) => Array.from(text.matchAll(pattern), ([, name = '']) => name)

/** What the page calls an instance of each class. */
const INSTANCES: Record<string, string> = {
  Commands: 'client',
  Client: 'client',
  Connection: 'connection',
  AsyncJob: 'job',
  TestAgent: 'agent',
  AgentFaults: 'faults',
  Fault: 'fault',
}

test('every function has its signature', () => {
  const functions = namesIn(api, /^export function (\w+)/gm)
  expect(functions).toEqual(expect.arrayContaining(['createClient', 'events', 'jobControl', 'runHandler']))
  expect(functions.filter((name) => !page.includes(`\`${name}(`))).toEqual([])
})

test('every class and constant is named', () => {
  const names = namesIn(api, /^export (?:abstract class|class|const) ([\w$]+)/gm)
  expect(names).toContain('events$')
  const named = namesIn(page, /`(?:new )?([\w$]+)[`(]/g)
  expect(names.filter((name) => !named.includes(name))).toEqual([])
})

test('every type is listed, and no type is invented', () => {
  const types = new Set(namesIn(api, /^export (?:interface|type) (\w+)/gm))
  const listed = namesIn(page.slice(page.indexOf('## Types')), /`([A-Z]\w+)`/g)
  expect(listed.sort()).toEqual([...types].sort())
})

// The fields of errors are in errors.md.
test('every method and property of a class is there, and none is invented', () => {
  const members = Array.from(api.matchAll(/^export (?:abstract )?class (\w+).*\n([^]*?)^\}/gm))
    .filter(([, name = '']) => !name.endsWith('Error'))
    .flatMap(([, name = '', body = '']) =>
      Array.from(
        body.matchAll(/^ {4}(?!constructor)(static |readonly |get )?([\w$]+)[(:<]/gm),
        ([, kind, member]) => `${kind === 'static ' ? name : INSTANCES[name]}.${member}`,
      ),
    )
  expect(members).toEqual(expect.arrayContaining(['client.members', 'client.status$', 'TestAgent.start']))
  const owners = ['TestAgent', ...Object.values(INSTANCES)].join('|')
  const listed = namesIn(page, new RegExp(`\`((?:${owners})\\.[\\w$]+)`, 'g'))
  expect(new Set(listed)).toEqual(new Set(members))
})

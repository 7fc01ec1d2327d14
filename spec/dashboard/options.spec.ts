import { mkdtempSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { readOptions } from '../../examples/dashboard/server/options'
import { runFolder } from '../support/run/run-folder'

const listen = { host: '127.0.0.1', port: 7380 }

function fileWith(content: string | Buffer): string {
  const file = join(mkdtempSync(join(runFolder(), 'secret-')), 'file')
  writeFileSync(file, content)
  return file
}

afterEach(() => delete process.env['SERF_RPC_ADDR'])

it('shows the local agent by default, and allows nothing', () => {
  expect(readOptions([])).toEqual({ agent: { addresses: ['127.0.0.1:7373'] }, listen, allow: [], hosts: [] })
})

it('takes the agent from SERF_RPC_ADDR, unless --agent or --demo is given', () => {
  process.env['SERF_RPC_ADDR'] = ' db-1:7400\r'
  expect(readOptions([]).agent.addresses).toEqual(['db-1:7400'])
  expect(readOptions(['--agent', '[::1]:7373', '--agent', 'b']).agent.addresses).toEqual([
    '[::1]:7373',
    'b:7373',
  ])
  expect(readOptions(['--demo'])).toEqual({
    agent: { addresses: [] },
    listen,
    allow: ['query', 'event'],
    hosts: [],
  })
})

it('names SERF_RPC_ADDR if that is wrong', () => {
  process.env['SERF_RPC_ADDR'] = 'tcp://db-1:7373'
  expect(() => readOptions([])).toThrow('SERF_RPC_ADDR must be host:port')
})

it('accepts spaces around an address, and actions in any case', () => {
  const args = ['--agent', ' a:1 ', '--listen', ' b:2 ', '--host', 'c', '--allow', 'Event, force-leave']
  expect(readOptions(args)).toEqual({
    agent: { addresses: ['a:1'] },
    listen: { host: 'b', port: 2 },
    allow: ['event', 'force-leave'],
    hosts: ['c'],
  })
})

it("needs a password or --no-login with the agents' key", () => {
  const key = ['--auth-key-file', fileWith('key')]
  expect(() => readOptions(key)).toThrow('Pass --password-file FILE, or --no-login')
  expect(readOptions([...key, '--no-login'])).toMatchObject({
    agent: { authKey: 'key' },
    password: undefined,
    noLogin: true,
  })
  expect(readOptions([...key, '--password-file', fileWith('word')])).toMatchObject({
    agent: { authKey: 'key' },
    password: 'word',
  })
})

it.each(['geheim ü', 'geheim ü\n', '\ufeffgeheim ü \r\n\r\n'])(
  'reads a key and a password from %j',
  (text) => {
    const file = fileWith(text)
    const { agent, password } = readOptions(['--auth-key-file', file, '--password-file', file])
    expect([agent.authKey, password]).toEqual(['geheim ü', 'geheim ü'])
  },
)

describe.each(['--auth-key-file', '--password-file'])('%s names the cause, but not the text,', (option) => {
  const ENCODING = 'the file is in UTF-16 or another encoding, so save it as UTF-8'
  it.each([
    ['in UTF-16', Buffer.from('\ufeffgeheim\r\n', 'utf16le'), ENCODING],
    ['in UTF-16 without a byte order mark', Buffer.from('geheim', 'utf16le'), ENCODING],
    ['in Windows-1252', Buffer.from('geheim ü', 'latin1'), ENCODING],
    ['with only white space', ' \n', 'the file is empty'],
    ['with two lines', 'admin\ngeheim\n', 'the file must have only one line'],
  ])('for a file %s', (_, content, cause) => {
    const file = fileWith(content)
    expect(() => readOptions([option, file, '--no-login'])).toThrow(new Error(`${option} ${file}: ${cause}`))
  })
})

/** Written by Apache's `htpasswd -nb OPTIONS ops made-up`. */
const HTPASSWD_LINES = [
  ['-B', 'ops:$2y$05$MVBdXFYfYA.XNprGiOMtv.pavS3MxM9KsHYNUr2c9/qj.D6xDU/cC'],
  ['-B -C 10', 'ops:$2y$10$WNwaB28hZiGTMBFOPiU9vehkpbqT1fIuTrq3Mx.Y7kgdal/U8noDS'],
  ['-m', 'ops:$apr1$WJHHHQlj$Jln2xR6DroCsEkl6XGDim/'],
  ['-s', 'ops:{SHA}/y9FahomhSaddpr3gvExDTY48tg='],
  ['-2', 'ops:$5$m8GzVdWt87qAT/Z1$ptunZttfwpMD/lzPIo86LSWD1u1IAiZDjI9PvmDMMZ7'],
  [
    '-5',
    'ops:$6$Py0UPn9k6FzD8Gbo$29Nlhmar/t630A.DJxNJd2oExXguPCRhC8IcIfinH./9Sxqif6jwCDBwIxl97FTsj6FtpqXsyG.WIyonYYjFq1',
  ],
  [
    '-5 -r 6000',
    'ops:$6$rounds=6000$WyGE2oc2MMYD2pBc$JQowfh3Y7FdYVw49KojYkCZeQlj6TK5q2rLz0XSce3m2amy86LgEKNW4tlalJAH52hPARWY3sWD5JTzlYIhyn0',
  ],
] as const

describe.each(HTPASSWD_LINES)('a line of htpasswd %s', (_, line) => {
  it.each([
    ['alone', `${line}\n\n`],
    ['with a byte order mark and CRLF', `\ufeff${line}\r\n`],
    ['with a comment', `${line}:Operators`],
    ['without the user', line.replace('ops:', '')],
    ['among other lines', `# operators\r\n${line}\r\nguest:plain\r\n`],
  ])('is refused as a password, %s', (_, content) => {
    const file = fileWith(content)
    const cause = 'the file has a hash from htpasswd, but must have only the password, in plain text'
    expect(() => readOptions(['--password-file', file])).toThrow(
      new Error(`--password-file ${file}: ${cause}`),
    )
  })

  it("is accepted as the agents' key", () => {
    expect(readOptions(['--auth-key-file', fileWith(line), '--no-login']).agent.authKey).toBe(line)
  })

  it('is an ordinary password with one character more or less', () => {
    for (const password of [`${line}.`, line.slice(0, -1)])
      expect(readOptions(['--password-file', fileWith(password)]).password).toBe(password)
  })
})

it.each([
  'ops:made-up',
  'ops:$ecret$2024',
  'ops:$5$a-month',
  'ops:$apr1$fool',
  'ops:{SHA}ron',
  'ops:{team}word',
  'ops:password12345',
  'serf:Dashboard2026',
  'ops:made-up-words',
  '$a$b:c$',
])('accepts the password %s', (password) => {
  expect(readOptions(['--password-file', fileWith(password)]).password).toBe(password)
})

it.each([
  [['--agent', 'no/where'], /--agent must be host:port/],
  [['--agent', 'http://a:7373/'], /--agent must be host:port, .* not "http:\/\/a:7373\/"/],
  [['--listen', 'h:70000'], /--listen must be HOST:PORT/],
  [['--listen', 'http://h:7380'], /--listen must be HOST:PORT, .* not "http:\/\/h:7380"/],
  [['--host', 'dash.example.org:80'], /--host must be a name without a port/],
  [['--allow', 'reboot'], /--allow takes query, event, join, force-leave, leave, dismiss, not "reboot"/],
  [['--demo', '--agent', 'h:1'], /--demo .* leave out --agent/],
  [['--demo', '--auth-key-file', 'key', '--no-login'], /--demo .* leave out .*--auth-key-file/],
  [['--password-file', '/nowhere'], /--password-file \/nowhere: .*ENOENT/],
  [['--password-file', ''], /--password-file : .*ENOENT/],
  [['--colour'], /--colour(.|\n)*--agent HOST:PORT/],
])('refuses %j', (args, message) => {
  expect(() => readOptions(args)).toThrow(message)
})

it.each(['--agent', '--listen', '--host'])('%s does not print the password in a URL', (option) => {
  expect(() => readOptions([option, 'http://admin:ge/heim@h:7380'])).toThrow(/not "http:\/\/…@h:7380"$/)
})

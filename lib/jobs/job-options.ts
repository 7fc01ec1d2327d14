import { resolve } from 'node:path'
import {
  checkDictionary,
  checkMilliseconds,
  checkNonEmpty,
  checkString,
  withDefaults,
} from '../support/arguments'

/**
 * The options of an {@link AsyncJob}. Relative paths are resolved against the working directory at `new AsyncJob()`.
 */
export interface AsyncJobOptions {
  /** A name for people to read, kept in the state: at most 128 bytes. Default: none. */
  name?: string | undefined
  /** A string runs under `/bin/sh -c`. An array runs without a shell, and its arguments are passed on unchanged. */
  command: string | readonly string[]
  /**
   * The path of the state file. Its folder must exist. Only the user who runs the handler should be able to write to
   * this folder.
   */
  state: string
  /**
   * A file to which the output of the command is appended. If the file is a named pipe, the command waits for a reader
   * when the pipe is full, after 64 KiB. Default: `/dev/null`.
   */
  stdout?: string | undefined
  /** A file to which the error output is appended. It may be the same file as `stdout`. Default: `/dev/null`. */
  stderr?: string | undefined
  /** Environment variables to add to those of the handler. A value of `undefined` changes nothing. */
  environment?: Record<string, string | undefined> | undefined
  /** The command's working directory. Default: that of the handler, or `/` if somebody has removed the directory. */
  cwd?: string | undefined
  /**
   * Milliseconds after which the job is stopped, as by {@link AsyncJob.stop}. The state then has `timedOut: true`.
   * Default: 0, which means no limit.
   */
  timeout?: number | undefined
  /**
   * When a job is stopped, its processes get SIGTERM. Those that still run after this many milliseconds get SIGKILL.
   * Default: 5000.
   */
  forceKillAfterDelay?: number | undefined
}

/** Checked options. Every path is absolute, and `command` is a program with its arguments. */
export type Job = ReturnType<typeof resolveJob>

const DEFAULTS = {
  name: undefined,
  command: '',
  state: '',
  stdout: undefined,
  stderr: undefined,
  environment: {},
  cwd: undefined,
  timeout: 0,
  forceKillAfterDelay: 5000,
}

const MAX_NAME_BYTES = 128

/** @throws TypeError or RangeError that names the option. */
export function resolveJob(options: AsyncJobOptions) {
  const given = withDefaults(options, DEFAULTS, 'the options of AsyncJob')
  const stateFile = absolute(given.state, 'state')
  const stdout = given.stdout === undefined ? undefined : absolute(given.stdout, 'stdout')
  const stderr = given.stderr === undefined ? undefined : absolute(given.stderr, 'stderr')
  if (stateFile === stdout || stateFile === stderr)
    throw new TypeError('AsyncJob: neither stdout nor stderr can be the state file')
  return {
    name: given.name === undefined ? undefined : checkName(given.name),
    command: argvOf(given.command),
    stateFile,
    stdout,
    stderr,
    environment: checkEnvironment(given.environment),
    cwd: given.cwd === undefined ? undefined : absolute(given.cwd, 'cwd'),
    timeout: checkMilliseconds(given.timeout, 0, 'AsyncJob: timeout'),
    forceKillAfterDelay: checkMilliseconds(given.forceKillAfterDelay, 0, 'AsyncJob: forceKillAfterDelay'),
  }
}

const absolute = (path: string, option: string) => resolve(checkNonEmpty(path, `AsyncJob: ${option}`))

function checkName(name: string): string {
  if (Buffer.byteLength(checkNonEmpty(name, 'AsyncJob: name')) <= MAX_NAME_BYTES) return name
  throw new RangeError(`AsyncJob: name must have at most ${MAX_NAME_BYTES} bytes`)
}

/** `process.env` is not a plain object, and neither are the settings of some libraries. So this checks a copy. */
function checkEnvironment(environment: object): Record<string, string> {
  const hasVariables = Object.prototype.toString.call(environment) === '[object Object]' // Not a Map or an array.
  return checkDictionary(hasVariables ? { ...environment } : environment, 'AsyncJob: environment')
}

function argvOf(command: AsyncJobOptions['command']): [string, ...string[]] {
  if (typeof command === 'string') return ['/bin/sh', '-c', checkNonEmpty(command, 'AsyncJob: command')]
  if (!Array.isArray(command))
    throw new TypeError('AsyncJob: command must be a string or an array of strings')
  const [program, ...args] = command as readonly string[]
  return [
    checkNonEmpty(program, 'AsyncJob: command[0]'),
    ...args.map((arg, index) => checkString(arg, `AsyncJob: command[${index + 1}]`)),
  ]
}

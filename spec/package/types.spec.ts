import { copyFileSync, mkdtempSync } from 'node:fs'
import { join, normalize } from 'node:path'
import type ts from 'typescript'
import { copyPackages, packedFolder } from '../support/run/packed'

const root = join(__dirname, '../..')

/** Whether a file is a program of this spec, or a part of serfx. TypeScript writes `/` on every system. */
const isOwn = (file: string) =>
  normalize(file).startsWith(packedFolder()) && !/\/node_modules\/(?!serfx\/)/.test(file)

/** Type-checks files of a folder, and the declarations of the package, as a strict project does. */
class Compiler {
  readonly #ts: typeof ts
  /** Reading the types of Node and of the language takes most of the time. */
  readonly #read = new Map<string, ts.SourceFile | undefined>()

  constructor(name: string) {
    this.#ts = jest.requireActual<typeof ts>(name)
  }

  complaints(folder: string, files: readonly string[], settings: Record<string, unknown>): string {
    const { options, errors } = this.#ts.convertCompilerOptionsFromJson(
      { strict: true, exactOptionalPropertyTypes: true, noEmit: true, ...settings },
      folder,
    )
    const host = this.#ts.createCompilerHost(options)
    const read = host.getSourceFile.bind(host)
    host.getSourceFile = (file, language, ...rest) => {
      const key = `${file} ${JSON.stringify(language)}`
      if (!this.#read.has(key)) this.#read.set(key, read(file, language, ...rest))
      return this.#read.get(key)
    }
    const program = this.#ts.createProgram(
      files.map((file) => join(folder, file)),
      options,
      host,
    )
    const own = program.getSourceFiles().filter(({ fileName }) => isOwn(fileName))
    expect(own.length).toBeGreaterThan(files.length)
    const problems = [
      ...errors,
      ...program.getOptionsDiagnostics(),
      ...program.getGlobalDiagnostics(),
      ...own.flatMap((file) => [
        ...program.getSyntacticDiagnostics(file),
        ...program.getSemanticDiagnostics(file),
      ]),
    ]
    return this.#ts.formatDiagnostics(problems, {
      getCanonicalFileName: (name) => name,
      getCurrentDirectory: () => folder,
      getNewLine: () => '\n',
    })
  }
}

describe('the declarations of the package compile', () => {
  let folder: string
  const oldest = new Compiler('typescript-5.4')

  beforeAll(() => {
    folder = mkdtempSync(join(packedFolder(), 'types-'))
    for (const extension of ['ts', 'mts', 'cts'])
      copyFileSync(join(root, 'spec/fixtures/types/program.ts'), join(folder, `program.${extension}`))
    for (const name of ['schemas', 'wrappers'])
      copyFileSync(join(root, `spec/fixtures/types/${name}.ts`), join(folder, `${name}.mts`))
    copyPackages(folder, ['zod', 'valibot'])
  })

  it.each([
    ['the oldest compiler', oldest],
    ['the newest', new Compiler('typescript')],
  ])('with %s, as ES modules and as CommonJS', (_age, compiler) => {
    const settings = { module: 'nodenext', target: 'es2022' }
    const files = ['program.mts', 'program.cts', 'schemas.mts', 'wrappers.mts']
    expect(compiler.complaints(folder, files, settings)).toBe('')
  })

  // `tsc --init` turns it on, but most older projects have it off.
  it('for wrappers without exactOptionalPropertyTypes', () => {
    const settings = { module: 'nodenext', target: 'es2022', exactOptionalPropertyTypes: false }
    expect(oldest.complaints(folder, ['wrappers.mts'], settings)).toBe('')
  })

  it.each([
    // At the default target of the oldest compiler.
    ['for a bundler', { module: 'esnext', moduleResolution: 'bundler' }],
    // What `tsc --init` wrote until TypeScript 5.8: it reads `typesVersions`, not `exports`.
    ['as "module": "commonjs"', { module: 'commonjs', target: 'es2022' }],
  ])('%s', (_project, settings) => {
    expect(oldest.complaints(folder, ['program.ts'], settings)).toBe('')
  })
})

// Makes the declarations of dist/, one file for each entry of the package, and the reports of the public API in
// spec/package/api. API Extractor does both, from the declarations that tsc has written.
import { CompilerState, Extractor, ExtractorConfig } from '@microsoft/api-extractor'
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join, resolve } from 'node:path'
import { remove } from './remove.mjs'

const require = createRequire(import.meta.url)

/** The entries of the package: the name of the report, and the file of the declarations in dist/. */
export const ENTRIES = {
  serfx: 'index.d.ts',
  handler: 'handler/index.d.ts',
  jobs: 'jobs/index.d.ts',
  testing: 'testing/index.d.ts',
}

/** @typedef {'check' | 'write' | undefined} Reports Whether a change of the public API fails, is written or ignored. */

/** The declarations use these types, which are missing in a project that sets `types` or `lib` to something else. */
const REFERENCES = ['types="node"', 'lib="es2022"', 'lib="esnext.disposable"']

/**
 * @param {string} folder What tsc has written.
 * @param {Reports} reports
 */
export function bundleDeclarations(folder, reports) {
  const bundles = join(folder, 'bundles')
  const files = Object.values(ENTRIES).map((file) => resolve(folder, file))
  /** @type {CompilerState | undefined} */
  let compilerState
  for (const [name, file] of Object.entries(ENTRIES)) {
    const config = extractorConfig(name, resolve(folder, file), resolve(bundles, file), files)
    // One program for all entries, because reading the declarations of Node and rxjs takes most of the time.
    compilerState ??= CompilerState.create(config, { additionalEntryPoints: files })
    extract(name, config, compilerState, reports)
  }
  for (const file of readdirSync(folder, { encoding: 'utf8', recursive: true }))
    if (file.endsWith('.d.ts') && !file.startsWith('bundles')) remove(join(folder, file))
  const references = REFERENCES.map((reference) => `/// <reference ${reference} />\n`).join('')
  for (const file of Object.values(ENTRIES)) {
    const values = Object.keys(require(resolve(folder, file.replace('.d.ts', '.js'))))
    const declarations = readFileSync(join(bundles, file), 'utf8')
    writeFileSync(
      join(folder, file),
      references + linkToManual(withoutPrivateMark(exportAsTypes(declarations, values)), file),
    )
  }
  remove(bundles)
}

/**
 * @param {string} name
 * @param {string} entry
 * @param {string} bundle
 * @param {string[]} files
 */
function extractorConfig(name, entry, bundle, files) {
  const reportFolder = resolve('spec/package/api')
  mkdirSync(reportFolder, { recursive: true })
  return ExtractorConfig.prepare({
    configObject: {
      projectFolder: process.cwd(),
      mainEntryPointFilePath: entry,
      compiler: { overrideTsconfig: { extends: './tsconfig.build.json', files, include: [] } },
      apiReport: {
        enabled: true,
        reportFileName: `${name}.api.md`,
        reportFolder,
        reportTempFolder: `${bundle}.api`,
      },
      dtsRollup: { enabled: true, untrimmedFilePath: bundle },
      docModel: { enabled: false },
      tsdocMetadata: { enabled: false },
      newlineKind: 'lf',
      // Comments follow TypeDoc's rules, not TSDoc's, and every export is public.
      messages: {
        extractorMessageReporting: {
          default: { logLevel: /** @type {any} */ ('none') },
          'ae-forgotten-export': { logLevel: /** @type {any} */ ('error') },
        },
        tsdocMessageReporting: { default: { logLevel: /** @type {any} */ ('none') } },
      },
    },
    configObjectFullPath: undefined,
    packageJsonFullPath: resolve('package.json'),
  })
}

/**
 * @param {string} name
 * @param {ExtractorConfig} config
 * @param {CompilerState} compilerState
 * @param {Reports} reports
 */
function extract(name, config, compilerState, reports) {
  const { apiReportChanged, errorCount } = Extractor.invoke(config, {
    compilerState,
    localBuild: reports === 'write',
    messageCallback(message) {
      if (message.messageId === 'ae-forgotten-export')
        console.error(`${name}: ${message.text}. The public API uses this type, so export it`)
      message.handled = message.logLevel !== 'error'
    },
  })
  if (errorCount > 0) throw new Error(`API Extractor failed for ${name}`)
  if (apiReportChanged && reports === 'check')
    throw new Error(
      `the public API differs from spec/package/api/${name}.api.md: run "npm run build", and commit the report`,
    )
}

/**
 * API Extractor exports every class as a value. This makes a class a type if the entry exports only its type.
 * @param {string} declarations
 * @param {string[]} values The names that the entry exports as values.
 */
function exportAsTypes(declarations, values) {
  /** @type {string[]} */
  const types = []
  const declared = declarations.replaceAll(
    /^export (declare (?:abstract )?class (\w+))/gm,
    (exported, declaration, name) => {
      if (values.includes(name)) return exported
      types.push(name)
      return declaration
    },
  )
  return types.length === 0 ? declared : `${declared}export type { ${types.join(', ')} }\n`
}

/**
 * Removes `#private`. TypeScript before 6 refuses it at its default target. It would also make two types of one class
 * if a program has two copies of the package.
 * @param {string} declarations
 */
function withoutPrivateMark(declarations) {
  return declarations.replaceAll(/^ +#private;\n/gm, '')
}

/**
 * Changes the links to docs/, because in the package that folder is beside dist/.
 * @param {string} declarations
 * @param {string} file
 */
function linkToManual(declarations, file) {
  const toRoot = '../'.repeat(file.split('/').length)
  return declarations.replaceAll(/\]\((?:\.\.\/)+docs\//g, `](${toRoot}docs/`)
}

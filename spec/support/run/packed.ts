/** Importing this builds the package if necessary, and installs it once for all specs of a run. */
import './built'
import { chmodSync, cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { npm } from './npm'
import { oncePerRun, runFolder } from './run-folder'

const root = join(__dirname, '../../..')

/** A folder with serfx in its node_modules, exactly as `npm pack` packs it, and with its dependencies. */
export const packedFolder = (): string => join(runFolder(), 'packed')

oncePerRun('installation', installPackage)

/** A new folder with executable copies of a folder of spec/fixtures. Scripts in it find the packed package. */
export function scriptFolder(fixtures: string): string {
  const folder = mkdtempSync(join(packedFolder(), `${fixtures}-`))
  cpSync(join(__dirname, '../../fixtures', fixtures), folder, { recursive: true })
  for (const file of readdirSync(folder)) chmodSync(join(folder, file), 0o755)
  return folder
}

function installPackage(): void {
  const folder = packedFolder()
  for (const { path } of packListing().files) {
    const target = join(folder, 'node_modules/serfx', path)
    mkdirSync(dirname(target), { recursive: true })
    cpSync(join(root, path), target)
  }
  copyPackages(folder, ['rxjs', '@types/node'])
}

/** What `npm pack` would pack, and the size of the tarball in bytes. */
export function packListing(): { files: { path: string }[]; size: number } {
  const { stdout } = npm(['pack', '--dry-run', '--json', '--ignore-scripts'], root)
  // npm 10 and 11 print an array, and npm 12 an object with the package's name as its key.
  return Object.values(JSON.parse(stdout) as object)[0] as ReturnType<typeof packListing>
}

/** Installs packages of this checkout in a folder, with their dependencies. Links would not work under Wine. */
export function copyPackages(folder: string, names: readonly string[]): void {
  for (const name of names) {
    const source = join(root, 'node_modules', name)
    cpSync(source, join(folder, 'node_modules', name), { recursive: true })
    const manifest = JSON.parse(readFileSync(join(source, 'package.json'), 'utf8')) as {
      dependencies?: object
    }
    copyPackages(folder, Object.keys(manifest.dependencies ?? {}))
  }
}

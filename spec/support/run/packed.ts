/** Importing this builds the package if necessary, and installs it once for all specs of a run. */
import './built'
import { execFileSync } from 'node:child_process'
import { chmodSync, cpSync, mkdirSync, mkdtempSync, readdirSync, symlinkSync } from 'node:fs'
import { dirname, join } from 'node:path'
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
  const listing = execFileSync('npm', ['pack', '--dry-run', '--json', '--ignore-scripts'], {
    cwd: root,
    stdio: ['ignore', 'pipe', 'ignore'],
    encoding: 'utf8',
  })
  const [{ files }] = JSON.parse(listing) as [{ files: { path: string }[] }]
  for (const { path } of files) {
    const target = join(folder, 'node_modules/serfx', path)
    mkdirSync(dirname(target), { recursive: true })
    cpSync(join(root, path), target)
  }
  mkdirSync(join(folder, 'node_modules/@types'))
  for (const name of ['rxjs', '@types/node'])
    symlinkSync(join(root, 'node_modules', name), join(folder, 'node_modules', name), 'junction')
}

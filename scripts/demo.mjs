// `npm run demo`: installs Serf if it can, and runs examples/demo.ts in this process, so that signals reach it.
import { require } from 'tsx/cjs/api'
import { installPrograms } from './programs.mjs'

installPrograms('serf')
require('../examples/demo.ts', import.meta.url)

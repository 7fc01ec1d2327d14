const { default: Sequencer } = require('@jest/test-sequencer')

/** The specs on hosts mostly wait, so the lint can run in the meantime. The others would delay the end. */
const FIRST = [
  /\/spec\/hosts\//,
  /\/spec\/(dashboard\/(page|agents|connection)|random\/promises|package\/types)\.spec/,
  /\/(busy-process|busy-shutdown|blocked-agent|finished-work|after-the-deadline|one-rule-for-selecting)\.spec/,
]

const rankOf = ({ path }) => [...FIRST, /./].findIndex((pattern) => pattern.test(path.replaceAll('\\', '/')))

/** Without the times of an earlier run, jest starts the largest files first, which are not the slowest. */
module.exports = class SlowFirst extends Sequencer {
  sort(tests) {
    return super.sort(tests).sort((a, b) => rankOf(a) - rankOf(b))
  }
}

const { default: Sequencer } = require('@jest/test-sequencer')

const isOnHosts = ({ path }) => /[\\/]spec[\\/]hosts[\\/][^\\/]+$/.test(path)

/** Starts the specs of spec/hosts first. They mostly wait, so `npm test` can lint in the meantime. */
module.exports = class HostsFirst extends Sequencer {
  sort(tests) {
    return super.sort(tests).sort((a, b) => Number(isOnHosts(b)) - Number(isOnHosts(a)))
  }
}

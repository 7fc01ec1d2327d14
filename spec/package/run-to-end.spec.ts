import { needs } from '../support/run/needs'
import { runToEnd } from '../support/run/run-to-end'

describe('a spec that starts a build or jest', () => {
  it('says that the program was ended at its limit', () => {
    const hang = () => runToEnd(process.execPath, ['-e', 'setInterval(() => {}, 1000)'], { timeout: 100 })
    expect(hang).toThrow('was ended after 100 ms')
  })

  needs('unix').it('names the signal that has ended the program, and shows its output', () => {
    expect(() => runToEnd('sh', ['-c', 'echo half; kill -KILL $$'])).toThrow('was ended by SIGKILL:\nhalf\n')
  })
})

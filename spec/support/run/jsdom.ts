import { TestEnvironment } from 'jest-environment-jsdom'
import { skipIfMissing } from './without-programs'

/** jest's environment `jsdom`. Like the default one, it skips a spec whose program scripts/test.mjs has not found. */
export default class Jsdom extends TestEnvironment {
  handleTestEvent = skipIfMissing()
}

/** The command that changes the tags of the agent's own member. */
import { checkDictionary, checkStrings } from '../../support/arguments'
import type { Call } from '../call'
import { callOf } from '../commands'

export const tagsCall = (set: Record<string, string>, remove: readonly string[] = []): Call<void> =>
  callOf('tags', {
    body: {
      Tags: checkDictionary(set, 'the tags to set'),
      DeleteTags: checkStrings(remove, 'the tags to remove'),
    },
  })

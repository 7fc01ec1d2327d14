import { COMMAND_PROMISES } from './commands'
import { ENDING_PROMISES } from './ending'
import { EVENT_PROMISES } from './events'
import { MEMBER_PROMISES } from './members'
import { STREAM_PROMISES } from './streams'
import { TAG_PROMISES } from './tags'

export const PROMISES = [
  ...COMMAND_PROMISES,
  ...STREAM_PROMISES,
  ...EVENT_PROMISES,
  ...MEMBER_PROMISES,
  ...TAG_PROMISES,
  ...ENDING_PROMISES,
]

/** Plants a fault that the random sequences must find: a check of `keepTags` never gives up its turn. */
import { removeTimeout } from './remove-timeout'

removeTimeout('stats')

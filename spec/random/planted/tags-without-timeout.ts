/** Plants a fault that the random sequences must find: `tags` ignores its timeout. */
import { removeTimeout } from './remove-timeout'

removeTimeout('tags')

/** Plants a fault that the random sequences must find: a request with a separate extension never expires. */
import { noop } from 'rxjs'
import { Timeouts } from '../../../lib/connection/timeouts'

Timeouts.prototype['extendSeparately'] = noop

// These specs run as one file, so that the page is built and the browser is started only once.
import './page/actions'
import './page/address'
import './page/basics'
import './page/contrast-themes'
import './page/fleet'
import './page/focus'
import './page/low-window'
import './page/notifications'

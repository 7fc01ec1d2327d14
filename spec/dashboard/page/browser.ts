import { withBrowser } from '../dashboard'

export const { context, page: built, open } = withBrowser()

import which from 'which'

/**
 * The browser for the specs and the screenshots: $CHROMIUM_BIN, or else `chromium` in the PATH. Playwright needs a full
 * path. If there is none, it gets the bare name, so that its error says what is missing.
 */
export const chromiumPath = (): string =>
  process.env['CHROMIUM_BIN'] || which.sync('chromium', { nothrow: true }) || 'chromium'

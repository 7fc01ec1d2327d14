/**
 * Turns on Node's permission model. Node 20 knows only the old flag. Node 22.22 accepts both, but does not pass the old
 * one on with the `--allow-…` flags, so a child that runs Node fails with ERR_MISSING_OPTION.
 */
export const PERMISSION_FLAG: string = process.allowedNodeEnvironmentFlags.has('--permission')
  ? '--permission'
  : '--experimental-permission'

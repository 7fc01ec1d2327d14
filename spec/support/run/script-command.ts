/**
 * The command for a Node script in the working directory. Windows ignores the line `#!`, and an agent there cannot run
 * a command with quotes, so a full path would fail if it has a space.
 */
export const scriptCommand = (file: string): string =>
  process.platform === 'win32' ? `node ${file}` : `./${file}`

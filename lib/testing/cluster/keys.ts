/** The keyring of a cluster: its keys in base64, the primary one first. Without encryption it is empty. */
export type Keyring = readonly string[]

/** Returns the keyring after the change, or the reason why Serf refuses the change. */
type Change = (keyring: Keyring, key: string) => Keyring | string

export const KEY_CHANGES: Readonly<Record<'install-key' | 'use-key' | 'remove-key', Change>> = {
  'install-key': (keyring, key) =>
    isKey(key) ? [...new Set([...keyring, key])] : 'key size must be 16, 24 or 32 bytes',
  'use-key': (keyring, key) =>
    keyring.includes(key) ? [...new Set([key, ...keyring])] : 'Requested key is not in the keyring',
  'remove-key': (keyring, key) =>
    keyring[0] === key ? 'Removing the primary key is not allowed' : keyring.filter((known) => known !== key),
}

export function isBase64(text: string): boolean {
  return Buffer.from(text, 'base64').toString('base64') === text
}

export function isKey(text: string): boolean {
  return isBase64(text) && [16, 24, 32].includes(Buffer.from(text, 'base64').length)
}

/**
 * Replaces control characters. Names, tags and payloads come from other nodes, and could otherwise move the cursor or
 * change colours. The newline at the end of a script's answer is removed.
 */
export const printable = (text: string): string =>
  text.replace(/\r?\n$/, '').replace(/[\p{Cc}\p{Cf}]/gu, '\uFFFD')

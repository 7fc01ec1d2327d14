/**
 * Each must match in full, because a plain password may also have `:` and `$`. The old `crypt` is left out, because it
 * looks like any 13 letters. Seen with Apache's htpasswd 2.4.
 */
const HASHES: Readonly<Record<string, RegExp>> = {
  bcrypt: /^\$2[aby]\$\d\d\$[./\dA-Za-z]{53}$/,
  md5: /^\$(apr)?1\$[^$]{1,8}\$[./\dA-Za-z]{22}$/,
  sha1: /^\{SHA\}[+/\dA-Za-z]{27}=$/,
  sha256: /^\$5\$(rounds=\d+\$)?[^$]{1,16}\$[./\dA-Za-z]{43}$/,
  sha512: /^\$6\$(rounds=\d+\$)?[^$]{1,16}\$[./\dA-Za-z]{86}$/,
}

/** Whether this text has such a hash: alone, or as a field of `USER:HASH` or nginx's `USER:HASH:COMMENT`. */
export const hasHtpasswdHash = (text: string): boolean =>
  text.split(/[:\n]/).some((field) => Object.values(HASHES).some((format) => format.test(field.trim())))

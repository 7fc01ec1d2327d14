/** Each must match in full, because a plain password may also have `:` and `$`. Seen with Apache's htpasswd 2.4. */
const HASHES: Readonly<Record<string, RegExp>> = {
  bcrypt: /^\$2[aby]\$\d\d\$[./\dA-Za-z]{53}$/,
  md5: /^\$(apr)?1\$[^$]{1,8}\$[./\dA-Za-z]{22}$/,
  sha1: /^\{SHA\}[+/\dA-Za-z]{27}=$/,
  sha256: /^\$5\$(rounds=\d+\$)?[^$]{1,16}\$[./\dA-Za-z]{43}$/,
  sha512: /^\$6\$(rounds=\d+\$)?[^$]{1,16}\$[./\dA-Za-z]{86}$/,
  // It has no prefix, but its last character holds only four bits.
  crypt: /^[./\dA-Za-z]{12}[.26AEIMQUYcgkosw]$/,
}

/** Whether a line of this text is `USER:HASH`, as `htpasswd` writes it. */
export const hasHtpasswdLine = (text: string): boolean =>
  text.split('\n').some((line) => {
    const [, hash = ''] = /^[^:]*:(.+)$/.exec(line.trim()) ?? []
    return Object.values(HASHES).some((format) => format.test(hash))
  })

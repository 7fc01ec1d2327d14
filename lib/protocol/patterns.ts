/**
 * The patterns of `members-filtered` are RE2. The agent puts `^` and `$` around each, and closes the connection if one
 * is invalid.
 */

/** A pattern that must match the whole text. Without the group, `^web|db$` would also match `web-1`. */
export const wholePattern = (pattern: string): string => (pattern.includes('|') ? `(?:${pattern})` : pattern)

/** A pattern that may match anywhere in the text, as in the filters of a query. */
export const anywherePattern = (pattern: string): string => `(?s:.*)(?:${pattern})(?s:.*)`

/**
 * A pattern that matches this name, and perhaps similar ones: special characters, and bytes that are not UTF-8, match
 * any character. A newline stays as it is, because `.` does not match it. Source: Go, regexp/syntax/doc.go.
 */
export const namePattern = (name: string): string => name.replace(/[^\w\n-]/gu, '.')

/**
 * Whether a pattern may be invalid. The last range has the characters that `exactText` uses for bytes that are not
 * UTF-8. RE2 does not accept such bytes.
 */
export const mayBeInvalid = (pattern: string): boolean => /[\\[\](){}*+?\u{10fe80}-\u{10feff}]/u.test(pattern)

/** `false` only if the pattern certainly does not match the whole text. JavaScript reads some RE2 differently. */
export function mayMatch(pattern: string, text: string): boolean {
  if (/\\|\[:|\[\^?\]/.test(pattern)) return true
  try {
    return new RegExp(`^${wholePattern(pattern)}$`).test(text)
  } catch {
    return true
  }
}

/** Whether a pattern seems to be meant as a shell would read it: `web-*`. */
export const looksLikeGlob = (pattern: string): boolean => /^[\w.-]*[\w-]\*$/.test(pattern)

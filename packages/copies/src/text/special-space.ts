/** Text that is copied from a web page has such spaces. They look like ordinary ones, but SQLite takes them for letters of a name. */
export const SPECIAL_SPACE = /[\u00a0\u2000-\u200b\u202f\u3000]/

/** The first such space of a text, as a message names it. Undefined if it has none. */
export const specialSpaceIn = (text: string): string | undefined => {
  const code = SPECIAL_SPACE.exec(text)?.[0].charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')
  return code && `a ${code === '00A0' || code === '202F' ? 'no-break' : 'special'} space (U+${code})`
}

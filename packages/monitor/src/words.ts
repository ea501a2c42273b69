/** Names that a sentence lists; it counts the others. */
const NAMES_MAX = 3

/** `10,000` */
export const number = (count: number): string => count.toLocaleString('en')

/** A number and the words that agree with it: `1 database is`, `2 databases are`. */
export const counted = (count: number, one: string, many = `${one}s`): string =>
  `${number(count)} ${count === 1 ? one : many}`

/** `a`, `a and b`, `a, b, c and 9 more` */
export const listed = (names: readonly string[]): string => {
  const more = names.length - NAMES_MAX
  const parts = more > 0 ? [...names.slice(0, NAMES_MAX), `${number(more)} more`] : names
  return parts.length < 2 ? parts.join('') : `${parts.slice(0, -1).join(', ')} and ${parts.at(-1)}`
}

/** `4.2 %` */
export const percent = (share: number): string => `${Number((100 * share).toFixed(1))} %`

/** Searches SQL as SQLite reads it. A pattern on the bare text also matches comments, texts and names, and misses words that a comment divides. */
import { asciiLower, asciiUpper, nameOf } from './identifier.js'
import { significantTokens, tokenize } from './lexer.js'

/** Whether these tokens follow each other. @param phrase keywords in upper case and signs, divided by spaces: `AS (` */
export const hasPhrase = (sql: string, phrase: string): boolean => {
  const [words, upper] = [phrase.split(' '), sql.toUpperCase()]
  if (!words.every((word) => upper.includes(word))) return false
  const texts = significantTokens(sql).map(({ start, end }) => asciiUpper(sql.slice(start, end)))
  return texts.some((_, at) => words.every((word, offset) => texts[at + offset] === word))
}

/**
 * The first of these functions that is called, also by a quoted name.
 * @param names in lower case
 * @param options.withoutArguments only `f()` and `f(*)` count, so that a table with a list of columns does not
 */
export const firstCallOf = (
  sql: string,
  names: readonly string[],
  { withoutArguments = false } = {},
): string | undefined => {
  const lower = sql.toLowerCase()
  if (!names.some((name) => lower.includes(name))) return undefined
  const tokens = significantTokens(sql)
  const charAt = (at: number): string => sql.charAt(tokens[at]?.start ?? sql.length)
  const isCall = (at: number): boolean => charAt(at + 1) === '(' && (!withoutArguments || /[)*]/.test(charAt(at + 2)))
  return tokens
    .filter(({ type }, at) => (type === 'word' || type === 'quoted') && isCall(at))
    .map((token) => asciiLower(nameOf(sql, token)))
    .find((name) => names.includes(name))
}

/** Whether a piece that the node has written begins at a token, and not within a comment or a text. */
export const hasPiece = (sql: string, piece: string): boolean =>
  sql.includes(piece) && tokenize(sql).some(({ start }) => sql.startsWith(piece, start))

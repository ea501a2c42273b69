/** Searches SQL as SQLite reads it. A pattern on the bare text also matches comments, texts and names, and misses words that a comment divides. */
import { asciiUpper } from './identifier.js'
import { significantTokens, tokenize } from './lexer.js'
import { splitStatements } from './split.js'
import { operandsOf } from './syntax/node.js'
import { tryParse } from './syntax/parse.js'

/** Whether these tokens follow each other. @param phrase reserved words in upper case and signs, divided by spaces: `INSERT OR` */
export const hasPhrase = (sql: string, phrase: string): boolean => {
  const [words, upper] = [phrase.split(' '), sql.toUpperCase()]
  if (!words.every((word) => upper.includes(word))) return false
  const texts = significantTokens(sql).map(({ start, end }) => asciiUpper(sql.slice(start, end)))
  return texts.some((_, at) => words.every((word, offset) => texts[at + offset] === word))
}

/**
 * The first of these functions that is called, also by a quoted name. A statement with a syntax error calls none.
 * @param sql statements, or one expression
 * @param names in lower case
 * @param options.withoutArguments only `f()` and `f(*)` count
 */
export const firstCallOf = (
  sql: string,
  names: readonly string[],
  { withoutArguments = false } = {},
): string | undefined => {
  const lower = sql.toLowerCase()
  if (!names.some((name) => lower.includes(name))) return undefined
  return splitStatements(sql)
    .flatMap((statement) => tryParse(statement.sql) ?? tryParse(`SELECT ${statement.sql}`) ?? [])
    .flatMap((tree) =>
      tree.all('call').flatMap((call) => (withoutArguments && operandsOf(call).length > 0 ? [] : tree.nameOf(call))),
    )
    .find((name) => names.includes(name))
}

/** Whether a piece that the node has written begins at a token, and not within a comment or a text. */
export const hasPiece = (sql: string, piece: string): boolean =>
  sql.includes(piece) && tokenize(sql).some(({ start }) => sql.startsWith(piece, start))

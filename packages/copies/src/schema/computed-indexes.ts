import { quoteIdentifier, significantTokens } from '@dbcluster/sql'
import { type Database, rowsOf } from '../open-database.js'

/** Words before a parenthesis that mean the same to all versions of SQLite. */
const SAME_EVERYWHERE = /^(?:and|coalesce|ifnull|in|is|not|or|where)$/
const FOR_TEXTS = /^(?:lower|upper|[lr]?trim)$/
const OPERATORS = /^(?:like|glob|\|\||->>?)$/

/**
 * The indexes whose entries may depend on the version of SQLite that computed them: for example on the digits of a REAL as a text,
 * or on the last bit of a number in JSON. Another version finds entries missing, and cannot delete those rows.
 */
export const computedIndexes = (database: Database): readonly string[] =>
  rowsOf<[string, string, string | null]>(
    database,
    `SELECT name, tbl_name, sql FROM sqlite_schema WHERE type = 'index'`,
  )
    .filter(([name, table, sql]) => isComputed(database, table, sql === null ? keyOf(database, name) : wordsOf(sql)))
    .map(([name]) => name)

/** The computed indexes among these objects, and on these tables. */
export const computedIndexesOf = (
  database: Database,
  changed: readonly { readonly name: string }[],
): readonly string[] => {
  const names = new Set(changed.map(({ name }) => name))
  const tables = new Map(
    rowsOf<[string, string]>(database, `SELECT name, tbl_name FROM sqlite_schema WHERE type = 'index'`),
  )
  return computedIndexes(database).filter((name) => names.has(name) || names.has(tables.get(name) ?? ''))
}

/** Computes the entries of an index again. @throws what SQLite says, if a unique index then has two equal entries */
export const rebuildIndex = (database: Database, name: string): void =>
  database.exec(`REINDEX main.${quoteIdentifier(name)}`)

const isComputed = (database: Database, table: string, words: readonly string[]): boolean => {
  const all = rowsOf<[string, string, bigint]>(database, 'SELECT name, type, hidden FROM pragma_table_xinfo(?)', table)
  const columns = all.filter(([name]) => words.includes(name.toLowerCase()))
  // 2 is a generated column that is not stored.
  if (columns.some(([, , hidden]) => hidden === 2n)) return true
  const hasOnlyTexts = columns.every(([, type]) => /char|clob|text|int/i.test(type))
  const isSame = (name: string): boolean => SAME_EVERYWHERE.test(name) || (hasOnlyTexts && FOR_TEXTS.test(name))
  return words.some(
    (word, at) =>
      OPERATORS.test(word) || /^\d*\.\d/.test(word) || (words[at + 1] === '(' && /^\w/.test(word) && !isSame(word)),
  )
}

/** The tokens of CREATE INDEX from its parenthesis on, in lower case. Names have no quotes. */
const wordsOf = (sql: string): readonly string[] => {
  const words = significantTokens(sql).map(({ type, start, end }) =>
    (type === 'quoted' ? sql.slice(start + 1, end - 1) : sql.slice(start, end)).toLowerCase(),
  )
  return words.slice(words.indexOf('('))
}

/** The columns of an index that SQLite made for a constraint. */
const keyOf = (database: Database, index: string): readonly string[] =>
  rowsOf<[string]>(database, 'SELECT lower(name) FROM pragma_index_info(?)', index).flat()

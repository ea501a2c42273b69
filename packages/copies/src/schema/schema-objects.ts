import type { SchemaRow } from '@dbcluster/sql'
import { type Database, rowsOf } from '../open-database.js'

/** One row of `sqlite_schema` that has a text. Those without are indexes that SQLite makes by itself. */
export interface SchemaObject extends SchemaRow {
  readonly rowid: bigint
}

/** All objects of a database, tables first, in the order in which they were made. */
export const schemaObjects = (database: Database): readonly SchemaObject[] =>
  rowsOf<[bigint, string, string, string, string]>(
    database,
    `SELECT rowid, type, name, tbl_name, sql FROM sqlite_schema WHERE sql IS NOT NULL ORDER BY type <> 'table', rowid`,
  ).map(([rowid, type, name, table, sql]) => ({ rowid, type, name, table, sql }))

/**
 * Gives objects other texts. Only what SQLite does not store rows by may differ: defaults, bodies of triggers and views
 * (https://sqlite.org/lang_altertable.html#otheralter). An index whose expressions differ must be computed again.
 * The connection must not be in defensive mode.
 */
export const replaceTexts = (database: Database, objects: readonly SchemaObject[], texts: readonly string[]): void => {
  database.exec('PRAGMA writable_schema = ON; BEGIN')
  const update = database.prepare('UPDATE sqlite_schema SET sql = ? WHERE rowid = ?')
  for (const [at, { rowid, sql }] of objects.entries()) {
    if (texts[at] !== undefined && texts[at] !== sql) update.run(texts[at], rowid)
  }
  database.exec('COMMIT; PRAGMA writable_schema = RESET')
}

import { significantTokens } from '@dbcluster/sql'
import { openDatabase, rowsOf } from '../open-database.js'
import type { OnNote } from '../text/line-error.js'

/** A CREATE TABLE without libSQL's option `RANDOM ROWID`, which SQLite cannot read. Other texts stay as they are. */
export const withoutRandomRowid = (sql: string): string => {
  if (!/^CREATE\s+TABLE\b/i.test(sql) || !/random/i.test(sql)) return sql
  const tokens = significantTokens(sql)
  const close = tokens.findLastIndex(({ type }) => type === 'rparen')
  const words = tokens.slice(close + 1).map(({ start, end }) => sql.slice(start, end))
  const options = words.join(' ').split(' , ')
  const kept = options.filter((option) => !/^random rowid$/i.test(option))
  if (close < 0 || kept.length === options.length) return sql
  return `${sql.slice(0, tokens[close]?.end)} ${kept.join(', ')}`.trimEnd()
}

/** What the owner of such a table must know. */
export const randomRowidNote = (table: string): string =>
  `table "${table}": RANDOM ROWID is left out, because replicas would draw different ids. The rows keep their ids, and a new row gets the next larger one. For a random id, write INSERT INTO "${table}" (rowid, …) VALUES (abs(random()), …)`

/** Takes that option from the tables of a SQLite file, which may be hostile. */
export const dropRandomRowids = (path: string, onNote: OnNote): void => {
  // SQLite opens a file with definitions that it cannot read only while the schema is writable.
  const database = openDatabase(':memory:', { defensive: false })
  try {
    database.exec('PRAGMA trusted_schema = OFF; PRAGMA writable_schema = ON')
    database.prepare('ATTACH ? AS file').run(path)
    const tables = "SELECT rowid, name, sql FROM file.sqlite_schema WHERE type = 'table' AND typeof(sql) = 'text'"
    for (const [rowid, name, sql] of rowsOf<[bigint, string, string]>(database, tables)) {
      const plain = withoutRandomRowid(sql)
      if (plain === sql) continue
      database.prepare('UPDATE file.sqlite_schema SET sql = ? WHERE rowid = ?').run(plain, rowid)
      onNote(randomRowidNote(name))
    }
  } finally {
    database.close()
  }
}

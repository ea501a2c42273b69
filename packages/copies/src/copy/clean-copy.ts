import { FULL_TEXT_TABLES, mergeFullText, quoteIdentifier } from '@dbcluster/sql'
import type { JobContext, Jobs } from '../jobs.js'
import { type Database, firstValue, openDatabase, rowsOf } from '../open-database.js'

/** Each R*Tree and Geopoly table, and its number of coordinates. Auxiliary columns are also in `_rowid`, and so are all columns of Geopoly. */
const SPATIAL_TABLES = `SELECT name, (SELECT count(*) FROM pragma_table_info(t.name)) - (SELECT count(*) FROM pragma_table_info(t.name || '_rowid')) + 1
  FROM sqlite_schema AS t WHERE type = 'table' AND rootpage = 0
  AND EXISTS (SELECT 1 FROM pragma_table_list AS part WHERE part.type = 'shadow' AND part.name = t.name || '_node')`
const GEOPOLY_COORDINATES = 4

/** Writes an image again without the remains of deleted rows. Unlike `VACUUM`, `VACUUM INTO` keeps all rowids. */
export const cleanCopy = ({ copy }: Jobs['cleanCopy'], { result }: JobContext): undefined => {
  const from = openDatabase(copy, { defensive: false })
  // Otherwise a log would stay beside the file if this process is killed.
  from.exec('PRAGMA journal_mode = OFF')
  for (const [table] of rowsOf<[string]>(from, FULL_TEXT_TABLES)) from.exec(mergeFullText(table))
  for (const [table, count] of rowsOf<[string, bigint]>(from, SPATIAL_TABLES))
    clearFreeCells(from, table, count > 0 ? Number(count) : GEOPOLY_COORDINATES)
  // The samples of ANALYZE are whole keys of an index.
  if (firstValue(from, "SELECT 1 FROM sqlite_schema WHERE name = 'sqlite_stat4'")) from.exec('DELETE FROM sqlite_stat4')
  from.prepare('VACUUM INTO ?').run(result)
  from.close()
  const written = openDatabase(result, { defensive: false })
  written.exec('PRAGMA journal_mode = WAL; PRAGMA wal_checkpoint(TRUNCATE)')
  written.close()
}

/** A node of an R*Tree keeps removed cells behind those in use. SQLite's `rtree.c` describes the format. */
const clearFreeCells = (database: Database, table: string, coordinates: number): void => {
  const nodes = quoteIdentifier(`${table}_node`)
  const update = database.prepare(`UPDATE ${nodes} SET data = ? WHERE nodeno = ?`)
  for (const row of database.prepare(`SELECT nodeno, data FROM ${nodes}`).iterate()) {
    const [number, data] = row as unknown as [bigint, Uint8Array]
    const node = Buffer.from(data)
    update.run(node.fill(0, 4 + node.readUInt16BE(2) * (8 + 4 * coordinates)), number)
  }
}

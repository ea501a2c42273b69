import { type OperationResults, type RowsResult, valuesOf } from '@dbcluster/protocol'
import { originalDefinition } from '@dbcluster/sql'
import { type ReadSource, readOne } from './read.js'

/** Reads the data version. */
export const READ_VERSION = 'SELECT application_id FROM pragma_application_id'

const TABLES = `SELECT name, type, sql, coalesce(rootpage, 0) = 0 FROM sqlite_schema
  WHERE type IN ('table', 'view') AND name NOT LIKE 'sqlite\\_%' ESCAPE '\\' AND name NOT GLOB '_dbcluster_*'
  AND sql IS NOT NULL ORDER BY rowid`
const COLUMNS = `SELECT m.name, p.name FROM sqlite_schema AS m, pragma_table_xinfo(m.name) AS p
  WHERE p.hidden <> 1 AND m.type = 'table' AND m.rootpage > 0 AND m.name NOT LIKE 'sqlite\\_%' ESCAPE '\\' ORDER BY m.rowid, p.cid`
/** Lists the columns of one view or virtual table. Each is queried separately, because one broken view or table would make a combined query fail. */
const COLUMNS_OF_ONE = 'SELECT ?1, name FROM pragma_table_xinfo(?1) WHERE hidden <> 1 ORDER BY cid'

/**
 * Lists tables and views with their columns, in the order of their creation. A broken view or virtual table is listed without columns.
 * @returns undefined if the source cannot give the rows
 */
export const readSchema = async (source: ReadSource): Promise<OperationResults['schema'] | undefined> => {
  const tables = await rowsOf(source, TABLES)
  const columns = tables && (await rowsOf(source, COLUMNS))
  if (tables === undefined || columns === undefined) return undefined
  const alone = tables.filter(([, , , isAlone]) => isAlone === 1)
  const statements = alone.map(([name]) => ({ sql: COLUMNS_OF_ONE, params: [String(name)] }))
  const ofOne = statements.length === 0 ? [] : await source({ statements, stopsAtFailure: false })
  if (ofOne === undefined) return undefined
  const byTable = new Map<string, string[]>()
  const known = ofOne.flatMap((outcome) => ('error' in outcome ? [] : valuesOf(outcome).rows))
  for (const [table, column] of [...columns, ...known]) {
    const names = byTable.get(String(table))
    if (names === undefined) byTable.set(String(table), [String(column)])
    else names.push(String(column))
  }
  return {
    tables: tables.map(([name, type, sql]) => ({
      name: String(name),
      columns: byTable.get(String(name)) ?? [],
      sql: originalDefinition(String(sql)),
      type: type === 'view' ? 'view' : 'table',
    })),
  }
}

/** Reads the data version, which the SQL of a client cannot see. @returns undefined if the source cannot give it */
export const readDataVersion = async (source: ReadSource): Promise<OperationResults['schema'] | undefined> => {
  const rows = await rowsOf(source, READ_VERSION)
  return rows && { tables: [], version: Number(rows[0]?.[0]) }
}

const rowsOf = async (source: ReadSource, sql: string): Promise<RowsResult['rows'] | undefined> =>
  (await readOne(source, { sql, params: [] }))?.rows

import type { RowsResult, TableSchema } from '@dbcluster/protocol'
import type { ReadStatement } from '@dbcluster/reader'
import { originalDefinition } from '@dbcluster/sql'

const TABLES = `SELECT name, type, sql, coalesce(rootpage, 0) = 0 FROM sqlite_schema
  WHERE type IN ('table', 'view') AND name NOT LIKE 'sqlite\\_%' ESCAPE '\\' AND sql IS NOT NULL ORDER BY rowid`
const COLUMNS = `SELECT m.name, p.name FROM sqlite_schema AS m, pragma_table_xinfo(m.name) AS p
  WHERE p.hidden <> 1 AND m.type = 'table' AND m.rootpage > 0 AND m.name NOT LIKE 'sqlite\\_%' ESCAPE '\\' ORDER BY m.rowid, p.cid`
/**
 * Asked for each by itself: one broken view, of a table that was dropped, would fail the whole statement, and so would
 * a virtual table without the tables it is made of.
 */
const COLUMNS_OF_ONE = 'SELECT ?1, name FROM pragma_table_xinfo(?1) WHERE hidden <> 1 ORDER BY cid'

/** Tables and views with their columns, in the order of their creation; without columns where they are broken. */
export const readSchema = async (
  read: (statement: ReadStatement) => Promise<RowsResult>,
): Promise<readonly TableSchema[]> => {
  const tables = (await read({ sql: TABLES, params: [] })).rows
  const columns = (await read({ sql: COLUMNS, params: [] })).rows
  const alone = tables.filter(([, , , isAlone]) => isAlone === 1).map(([name]) => String(name))
  const ofOne = await Promise.allSettled(alone.map((name) => read({ sql: COLUMNS_OF_ONE, params: [name] })))
  const byTable = new Map<string, string[]>()
  const known = ofOne.flatMap((answer) => (answer.status === 'fulfilled' ? answer.value.rows : []))
  for (const [table, column] of [...columns, ...known]) {
    const names = byTable.get(String(table))
    if (names === undefined) byTable.set(String(table), [String(column)])
    else names.push(String(column))
  }
  return tables.map(([name, type, sql]) => ({
    name: String(name),
    columns: byTable.get(String(name)) ?? [],
    sql: originalDefinition(String(sql)),
    type: type === 'view' ? 'view' : 'table',
  }))
}

import { compareSchemas, type Definition } from '@dbcluster/admin'
import type { DiffOperation, RowsResult, SchemaDiff } from '@dbcluster/protocol'
import type { RequestContext } from '@dbcluster/replica'

/**
 * Reads the schema without the internal tables of SQLite and the nodes, such as the shadow tables of a full-text index. SQLite also reports
 * an app's own `NAME_content` as a shadow table. The query tells them apart by the single quotes that full-text modules put around the name.
 */
const DEFINITIONS = `SELECT type, name, sql FROM sqlite_schema
  WHERE sql IS NOT NULL AND name NOT LIKE 'sqlite\\_%' ESCAPE '\\' AND tbl_name NOT GLOB '_dbcluster_*'
  AND name NOT GLOB '_dbcluster_*'
  AND NOT (type = 'table' AND name IN (SELECT name FROM pragma_table_list WHERE type = 'shadow')
    AND (name NOT LIKE '%\\_content' ESCAPE '\\' OR sql GLOB 'CREATE TABLE ''*'))`

/**
 * The operation `diff`. It reads both schemas with peeks.
 * @param run handles a request of the same principal
 * @throws DbClusterError as a peek does
 */
export const schemaDiff = async (
  run: (context: RequestContext) => Promise<{ readonly result: unknown }>,
  context: RequestContext,
  { database, from }: DiffOperation,
): Promise<SchemaDiff> => {
  const definitionsOf = async (name: string): Promise<readonly Definition[]> => {
    const operation = { op: 'query', database: name, statement: { sql: DEFINITIONS }, peek: true } as const
    const { result } = await run({ ...context, request: { ...context.request, operation } })
    return (result as RowsResult).rows.map(([type, name, sql]) => ({ type, name, sql }) as Definition)
  }
  const [before, after] = await Promise.all([definitionsOf(from), definitionsOf(database)])
  return { changes: compareSchemas(before, after) }
}

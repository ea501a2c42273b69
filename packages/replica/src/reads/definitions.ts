import type { RowsResult } from '@dbcluster/protocol'
import { type KnownSchema, knownSchemaOf } from '@dbcluster/sql'

/** The query for all objects of the schema. Pass its rows to {@link schemaOfRows}. */
export const DEFINITIONS = 'SELECT type, name, tbl_name, sql FROM sqlite_schema WHERE sql IS NOT NULL ORDER BY rowid'

export const schemaOfRows = ({ rows }: RowsResult): KnownSchema => {
  const texts = rows.map((row) => row.map(String))
  return knownSchemaOf(texts.map(([type = '', name = '', table = '', sql = '']) => ({ type, name, table, sql })))
}

import { type JsonRows, type RowsResult, type SqlValue, valuesOf } from '@dbcluster/protocol'
import { decodeDefault, originalDefinition, type StatementPlan } from '@dbcluster/sql'

/** Reads whose texts may be those of a schema. */
const SHOWS_SCHEMA = /pragma|sqlite_(?:schema|master)/i

/** Tools that look at a schema see the defaults that were written, not how they are stored. */
export const asWritten = ({ sql }: StatementPlan, result: JsonRows | RowsResult): JsonRows | RowsResult => {
  if (!SHOWS_SCHEMA.test(sql)) return result
  const { rows, ...rest } = valuesOf(result)
  return { ...rest, rows: rows.map((row) => row.map(original)) }
}

const original = (value: SqlValue): SqlValue =>
  typeof value === 'string' ? originalDefinition(decodeDefault(value)) : value

import type { ValueFormat } from '@dbcluster/protocol'
import { isWhole, type JsonRows, writeJson } from '@dbcluster/protocol'
import { fieldsOf } from '../query-as-json.js'
import type { ReadStatement, ResultLimits } from '../types.js'
import { BLOB, DONE, INTEGER, REAL, ROW, TEXT } from '../wasm/c-api.js'
import type { SqliteInstance } from '../wasm/instance.js'
import type { Compiled } from '../wasm/statements.js'

/** The values as reader processes write them. */
export const JSON_VALUES: ValueFormat = {
  null: 'null',
  integer: String,
  real: writeJson,
  text: JSON.stringify,
  blob: writeJson,
}

/** How a result is wanted. */
export interface Wanted extends Pick<ReadStatement, 'withObjects' | 'withTypes'> {
  readonly format: ValueFormat
  readonly limits: ResultLimits
}

/**
 * Runs a bound statement, and writes each value once, straight from SQLite's memory.
 * @returns `size` beyond a limit; SQLite's result code after an error
 */
export const writeRows = (
  sqlite: SqliteInstance,
  { statement, columns, types }: Compiled,
  { format, limits, withObjects, withTypes }: Wanted,
): JsonRows | 'size' | number => {
  const { c } = sqlite
  const fields = withObjects === true ? fieldsOf(columns).map(([name, at]) => [JSON.stringify(name), at] as const) : []
  const values: string[] = []
  const reals: number[] = []
  let [rows, objects, count] = ['', '', 0]
  for (let code = c.sqlite3_step(statement); code !== DONE; code = c.sqlite3_step(statement)) {
    if (code !== ROW) return code
    rows += count === 0 ? '[' : ',['
    for (let at = 0; at < columns.length; at += 1) {
      const type = c.sqlite3_column_type(statement, at)
      let value = format.null
      if (type === INTEGER) {
        // A bigint would be allocated for each value.
        const number = c.sqlite3_column_double(statement, at)
        value = format.integer(Number.isSafeInteger(number) ? number : c.sqlite3_column_int64(statement, at))
      } else if (type === REAL) {
        const real = c.sqlite3_column_double(statement, at)
        if (isWhole(real)) reals.push(count * columns.length + at)
        value = format.real(real)
      } else if (type === TEXT || type === BLOB) {
        const start = c.sqlite3_column_blob(statement, at)
        const end = start + c.sqlite3_column_bytes(statement, at)
        const { heap } = sqlite
        value = type === TEXT ? format.text(heap.toString('utf8', start, end)) : format.blob(heap.subarray(start, end))
      }
      values[at] = value
      rows += at === 0 ? value : `,${value}`
      if (rows.length + 3 > limits.bytesMax) return 'size'
    }
    rows += ']'
    if (withObjects === true)
      objects += `${count === 0 ? '' : ','}{${fields.map(([name, at]) => `${name}:${values[at]}`).join(',')}}`
    count += 1
    if (count > limits.rowsMax || objects.length > OBJECTS_MAX_CHARS) return 'size'
  }
  const result = { columns, count, rows: `[${rows}]`, ...(withObjects === true && { objects: `[${objects}]` }) }
  return withTypes === true ? { types, reals, ...result } : result
}

/** The names in objects do not count for the limit of a result. */
const OBJECTS_MAX_CHARS = 1024 * 1024

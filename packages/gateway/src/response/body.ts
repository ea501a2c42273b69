import { RawJson, type RowsResult, writeJson } from '@dbcluster/protocol'

/**
 * The format of a response.
 * - `plain` is the default. Rows are both objects (`items`) and arrays (`rows`), and all integers are JSON numbers.
 *   Infinities are tagged, because many parsers refuse `1e999`.
 * - `tagged` is for the SDK. Rows are only arrays, large integers are tagged, and `meta` is included.
 */
export type Format = 'plain' | 'tagged'

/** The fields of a response, in order. Fields that are `undefined` are omitted. */
export type Fields = Readonly<Record<string, unknown>>

const WRITE_OPTIONS = {
  plain: { bigIntegers: 'digits', infinities: 'tagged' },
  tagged: { bigIntegers: 'tagged' },
} as const

/** Serializes a response. A plain response ends with a newline, because people read it in a terminal. */
export const writeBody = (fields: Fields, format: Format): string =>
  format === 'plain' ? `${write(fields, format)}\n` : write(fields, format)

/** Rows whose fields were written beforehand. */
export type WrittenRows = RowsResult['rows'] & { readonly fields: Fields }

/** Returns the fields for rows. Each value is serialized once, even if the format contains it twice. */
export const rowsFields = ({ columns, rows }: RowsResult, format: Format): Fields => {
  if ('fields' in rows) return (rows as WrittenRows).fields
  const written = rows.map((row) => row.map((value) => write(value, format)))
  const arrays = new RawJson(`[${written.map((row) => `[${row.join(',')}]`).join(',')}]`)
  if (format === 'tagged') return { columns, rows: arrays }
  // If columns share a name, the last column wins, as in an object literal.
  const indexes = [...new Map(columns.map((name, index) => [name, index])).entries()]
  const names = indexes.map(([name, index]) => [`${JSON.stringify(name)}:`, index] as const)
  const items = written.map((row) => `{${names.map(([name, index]) => name + (row[index] ?? 'null')).join(',')}}`)
  return { items: new RawJson(`[${items.join(',')}]`), columns, rows: arrays }
}

const write = (value: unknown, format: Format): string => writeJson(value, WRITE_OPTIONS[format])

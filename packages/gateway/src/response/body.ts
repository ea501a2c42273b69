import { RawJson, type RowsResult, writeJson } from '@dbcluster/protocol'

/**
 * How a response is written. `plain`, the default: rows as objects (`items`) and as arrays (`rows`), integers of any size
 * as JSON numbers. `tagged`, which the SDK asks for: rows only as arrays, large integers tagged, and how the request was
 * served.
 */
export type Format = 'plain' | 'tagged'

/** Fields of a response, in order; `undefined` ones are left out. */
export type Fields = Readonly<Record<string, unknown>>

/** Writes a whole response. Plain ones end with a newline: people read them in a terminal. */
export const writeBody = (fields: Fields, format: Format): string =>
  format === 'plain' ? `${write(fields, format)}\n` : write(fields, format)

/** Rows in the form of the format. A value that the answer has twice is written once, and its text is used twice. */
export const rowsFields = ({ columns, rows }: RowsResult, format: Format): Fields => {
  const written = rows.map((row) => row.map((value) => write(value, format)))
  const arrays = new RawJson(`[${written.map((row) => `[${row.join(',')}]`).join(',')}]`)
  if (format === 'tagged') return { columns, rows: arrays }
  // Of columns that share a name the last wins, as in an object literal.
  const indexes = [...new Map(columns.map((name, index) => [name, index])).entries()]
  const names = indexes.map(([name, index]) => [`${JSON.stringify(name)}:`, index] as const)
  const items = written.map((row) => `{${names.map(([name, index]) => name + (row[index] ?? 'null')).join(',')}}`)
  return { items: new RawJson(`[${items.join(',')}]`), columns, rows: arrays }
}

const write = (value: unknown, format: Format): string =>
  writeJson(value, { bigIntegers: format === 'tagged' ? 'tagged' : 'digits' })

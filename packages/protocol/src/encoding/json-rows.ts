import { fromJsonValue, normalizeInteger, type SqlValue } from '../values.js'
import { parseJsonExactly } from './parse-json.js'

/** Rows travel as arrays; only the last hop makes objects of them. */
export interface RowsResult {
  readonly columns: readonly string[]
  readonly rows: readonly (readonly SqlValue[])[]
  /** Declared types of the columns, where they are wanted: `VARCHAR(20)`; null for an expression. */
  readonly types?: readonly (string | null)[]
  /** With `types`: the numbers that are REALs although they have no fraction, each as `row * columns.length + column`. */
  readonly reals?: readonly number[]
}

/**
 * Rows as the JSON that SQLite made of them, which loses nothing: integers have all their digits, and blobs are
 * `{"$blob":"<base64>"}`. The programs between SQLite and the caller pass the text on without reading it.
 */
export interface JsonRows {
  readonly columns: readonly string[]
  /** Declared types of the columns, where a statement asks for them; null for an expression. */
  readonly types?: readonly (string | null)[]
  /** As in {@link RowsResult}. */
  readonly reals?: readonly number[]
  readonly count: number
  /** An array of arrays. */
  readonly rows: string
  /** An array of objects, where they are wanted. */
  readonly objects?: string
}

/** Writes each value of a row, for rows that go straight from SQLite into a response. */
export interface ValueFormat {
  readonly null: string
  integer(value: number | bigint): string
  real(value: number): string
  text(value: string): string
  blob(value: Uint8Array): string
}

/** The values of a result, in whichever form it came. */
export const valuesOf = (result: JsonRows | RowsResult): RowsResult => {
  if (!('count' in result)) return result
  const { columns, types, reals, rows } = result
  const parsed = parseJsonExactly(rows, (digits) => normalizeInteger(BigInt(digits))) as unknown[][]
  // A text has no quote of its own in JSON: this can only be a blob.
  const hasBlobs = rows.includes('{"$blob":"')
  const values = (hasBlobs ? parsed.map((row) => row.map(withBytes)) : parsed) as SqlValue[][]
  return { columns, rows: values, ...(types && { types }), ...(reals && { reals }) }
}

const withBytes = (value: unknown): unknown =>
  typeof value === 'object' && value !== null ? fromJsonValue(value, 'a blob') : value

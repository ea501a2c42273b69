import { isWhole, normalizeInteger, type RowsResult, type SqlValue } from '@dbcluster/protocol'
import { fromHex } from '@exodus/bytes/hex.js'
import { MAY_BE_RANDOM } from './determinism/volatile-names.js'
import { unusedName } from './identifier.js'
import type { StatementPlan } from './plan.js'
import { applyEdits } from './syntax/edits.js'
import { parse } from './syntax/parse.js'
import { MAY_MIX, plainSubqueries, withoutAffinity } from './without-affinity.js'

/** SQLite's bound on columns (SQLITE_MAX_COLUMN). */
export const COLUMNS_MAX = 2_000

/**
 * Wraps a plain read so that rqlite does not convert its values: not by declared type (BOOLEAN, DATE, DATETIME and
 * TIMESTAMP columns come as JSON booleans and RFC 3339 texts), blobs not into text, and infinities not into an error for
 * the whole response. Each column becomes an {@link exactColumn}. Rows, their order and duplicates stay.
 *
 * Columns are named `c0`, `c1`, …: take the names and their count from elsewhere (a wrong one is SQLite's
 * error `table _dbc has N values for M columns`, never wrong values). Undefined for what cannot be wrapped: PRAGMA,
 * EXPLAIN, writes with RETURNING, no columns, or more than 2,000.
 * @param rowMaxBytes makes the statement fail at a larger row. It may have 100 columns then
 */
export const wrapForExactValues = (
  plan: StatementPlan,
  columnCount: number,
  rowMaxBytes?: number,
): StatementPlan | undefined => {
  if (plan.kind !== 'read' || plan.explain || columnCount < 1 || columnCount > COLUMNS_MAX) return undefined
  const columns = Array.from({ length: columnCount }, (_, at) => `c${at}`)
  const table = unusedName(plan.sql)
  const prefix = `WITH ${table}(${columns.join(',')}) AS (`
  const values = withRowGuard(columns.map(exactColumn), columns, rowMaxBytes).map((value, at) => `${value} AS c${at}`)
  // SQLite would compute an expression again wherever its column stands. With an OFFSET it does not.
  const rows = MAY_BE_RANDOM.test(plan.sql) ? `(SELECT * FROM ${table} LIMIT -1 OFFSET 0)` : table
  const tree = MAY_MIX.test(plan.sql) ? parse(plan.sql) : undefined
  // At most one of the two has edits.
  const edits = tree === undefined ? [] : [...withoutAffinity(tree, tree.root, columnCount), ...plainSubqueries(tree)]
  const sql = `${prefix}${applyEdits(plan.sql, edits)}) SELECT ${values.join(',')} FROM ${rows}`
  // Uses and edits are both in the order of their positions.
  let shift = prefix.length
  let passed = 0
  const uses = plan.parameters.uses.map(({ start, end, parameter }) => {
    for (let edit = edits[passed]; edit !== undefined && edit.start <= start; edit = edits[++passed]) {
      shift += edit.text.length
    }
    return { start: start + shift, end: end + shift, parameter }
  })
  return { ...plan, sql, parameters: { ...plan.parameters, uses } }
}

/** Result columns that fail if the values of their row have more bytes together. @param values the expressions that they show */
export const withRowGuard = (
  columns: readonly string[],
  values: readonly string[],
  maxBytes: number | undefined,
): readonly string[] =>
  maxBytes === undefined
    ? columns
    : columns.with(
        0,
        `iif(octet_length(concat(${values}))>${maxBytes},json_extract('{}','dbcluster large row'),${columns[0]})`,
      )

/**
 * An expression for a value in a form that rqlite does not convert. A finite real stays a number, and a text gets a `t` at its end.
 * All others come as SQL literals. `c-c` is NULL for infinities only. `quote` alone would round reals, and cut a text at U+0000.
 */
export const exactColumn = (value: string): string =>
  `CASE typeof(${value})WHEN'text'THEN ${value}||'t'WHEN'real'THEN iif(${value}-${value}=0,${value},${value}||'')ELSE quote(${value})END`

/** The same for a value that is never a number. Every replica compiles each statement, and this takes half the time. */
export const exactTextColumn = (value: string): string => `iif(${value}<x'',${value}||'t',quote(${value}))`

/** The same for a value that is always an integer. */
export const exactIntegerColumn = (value: string): string => `${value}||''`

/**
 * The values behind rows of {@link exactColumn}s.
 * @throws RangeError when a row has another shape
 */
export const decodeExactRows = (
  encoded: readonly (readonly unknown[])[],
  columnCount: number,
): Required<Pick<RowsResult, 'rows' | 'reals'>> => {
  const reals: number[] = []
  const rows = encoded.map((row, at) => {
    if (row.length !== columnCount) throw new RangeError(`expected ${columnCount} values, got ${row.length}`)
    return row.map((value, column) => {
      if (isWhole(value)) reals.push(at * columnCount + column)
      return decodeValue(value)
    })
  })
  return { rows, reals }
}

const INTEGER = /^-?\d+$/

const decodeValue = (value: unknown): SqlValue => {
  // Go writes a real below 1e21 without a point, so it may have been read as a bigint.
  if (typeof value === 'number' || typeof value === 'bigint') return Number(value)
  if (typeof value === 'string') {
    if (value.endsWith('t')) return value.slice(0, -1)
    if (INTEGER.test(value)) return normalizeInteger(BigInt(value))
    if (value === 'NULL') return null
    if (value.startsWith("X'")) return fromHex(value.slice(2, -1))
    if (value === 'Inf' || value === '-Inf') return Number(`${value}inity`)
  }
  throw new RangeError(`a ${typeof value} is not the exact form of a value`)
}

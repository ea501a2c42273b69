import type { Connection } from './connection.js'
import { isFailure, literalOf, type Outcome, type Result, type Value, visible } from './statement.js'

/** How an answer differs from that of SQLite. */
export interface Mismatch {
  /** Such as `values`. For errors it has their text, without names and numbers. */
  readonly aspect: string
  readonly got: string
  readonly expected: string
  /** Whether the two databases may have different rows or tables from now on. */
  readonly splits: boolean
}

/** The APIs have names of their own for SQLite's general error. */
const GENERAL_ERRORS = new Set(['SQL_ERROR', 'SQL_PARSE_ERROR', 'SQLITE_ERROR'])

/** All ways in which the answer to a statement differs from SQLite's. */
export const compare = (
  sql: string,
  [got, expected]: readonly [Outcome, Outcome],
  { carried }: Pick<Connection, 'carried'>,
): readonly Mismatch[] => {
  const writes = !/^(?:SELECT|VALUES|PRAGMA|WITH(?!.* INTO ))/s.test(sql)
  const found: Mismatch[] = []
  const check = (aspect: string, show: (outcome: Outcome) => string, splits = false): void => {
    const [ours, theirs] = [show(got), show(expected)]
    if (ours !== theirs) found.push({ aspect, got: visible(ours), expected: visible(theirs), splits: splits && writes })
  }
  if (isFailure(got) || isFailure(expected)) {
    const aspect = `${generalized(got)} instead of ${generalized(expected)}`
    check(aspect, showEnd, isFailure(got) !== isFailure(expected))
    return found
  }
  const of = (show: (result: Result) => unknown) => (outcome: Outcome) => String(show(outcome as Result))
  const rowsOf = ({ rows }: Result): readonly string[] =>
    rows.map((row) => `(${row.map((value, at) => comparable(carried(value), expected.columns[at] ?? '')).join(', ')})`)
  // SQLite defines the order of rows only for a query with ORDER BY.
  const isOrdered = !writes && /\bORDER BY [^()]*$/.test(sql)
  check(
    'column names',
    of(({ columns }) => JSON.stringify(columns)),
  )
  if (got.types !== undefined)
    check(
      'declared types',
      of(({ types }) => JSON.stringify(types)),
    )
  check(
    'values',
    of((result) => (isOrdered ? rowsOf(result) : [...rowsOf(result)].sort()).join(' ')),
    true,
  )
  check(
    'changed rows',
    of(({ changes }) => changes),
    true,
  )
  check(
    'inserted rowid',
    of(({ rowid }) => rowid),
  )
  return found
}

const showEnd = (outcome: Outcome): string => {
  if (!isFailure(outcome)) return 'success'
  return `${GENERAL_ERRORS.has(outcome.code) ? 'SQLITE_ERROR' : outcome.code}: ${outcome.message}`
}

const generalized = (outcome: Outcome): string =>
  showEnd(outcome)
    .replace(/(: [^:]*):.*|["'].*/s, '$1')
    .replace(/\S*\d\S*/g, '_')
    .slice(0, 90)

/** The name of a column says how much of its values must agree. */
const comparable = (value: Value, column: string): string => {
  if (column.startsWith('digits_') && typeof value === 'string' && /[.e]/.test(value)) {
    // With 15 digits, the largest REAL is rounded up beyond its range.
    return Math.max(-Number.MAX_VALUE, Math.min(Number(value), Number.MAX_VALUE)).toPrecision(9)
  }
  if (!/^(?:now|random)_/.test(column) || value === null) return literalOf(value)
  if (typeof value === 'string') return `text like ${value.replace(/[\da-f]/gi, '0')}`
  if (typeof value === 'object') return `${value.length} bytes`
  // Over HTTP, the REAL of a moment without milliseconds looks like an INTEGER.
  return column.startsWith('now') ? `a number of ${String(Math.trunc(Number(value))).length} digits` : typeof value
}

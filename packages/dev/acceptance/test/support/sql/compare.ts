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
  if (isFailure(got) || isFailure(expected)) {
    const aspect = `${generalized(got)} instead of ${generalized(expected)}`
    return mismatchOf(aspect, [showEnd(got), showEnd(expected)], writes && isFailure(got) !== isFailure(expected))
  }
  // `packages/sql/SPEC.md` states that SQLite's sorter makes an INTEGER of the whole REAL of a virtual column.
  const sortsOneQuery = /\b(?:ORDER|GROUP) BY\b/.test(sql) && !/\b(?:UNION|INTERSECT|EXCEPT)\b/.test(sql)
  const hasLostReal = (at: number): boolean =>
    sortsOneQuery && expected.types?.[at] === 'REAL' && expected.rows.some((row) => typeof row[at] === 'bigint')
  const cellOf = (value: Value, at: number): string => {
    // In RETURNING, SQLite passes the whole REAL of a column through `ifnull` and its like as an INTEGER.
    const isEither = ((writes && expected.types?.[at] === null) || hasLostReal(at)) && Number.isSafeInteger(value)
    return comparable(isEither ? BigInt(value as number) : carried(value), expected.columns[at] ?? '')
  }
  // SQLite defines the order of rows only for a query with ORDER BY.
  const isOrdered = !writes && /\bORDER BY [^()]*$/.test(sql)
  const rowsOf = ({ rows }: Result): string => {
    const texts = rows.map((row) => `(${row.map(cellOf).join(', ')})`)
    return (isOrdered ? texts : texts.sort()).join(' ')
  }
  return [
    ...mismatchOf('column names', [JSON.stringify(got.columns), JSON.stringify(expected.columns)]),
    ...mismatchOf('declared types', [JSON.stringify(got.types ?? expected.types), JSON.stringify(expected.types)]),
    ...mismatchOf('values', [rowsOf(got), rowsOf(expected)], writes),
    ...mismatchOf('changed rows', [String(got.changes), String(expected.changes)], writes),
    ...mismatchOf('inserted rowid', [String(got.rowid), String(expected.rowid)]),
  ]
}

const mismatchOf = (aspect: string, [got, expected]: readonly [string, string], splits = false): readonly Mismatch[] =>
  got === expected ? [] : [{ aspect, got: visible(got), expected: visible(expected), splits }]

const showEnd = (outcome: Outcome): string => {
  if (!isFailure(outcome)) return 'success'
  const message = outcome.message
    // If a statement names a missing column twice, the error can be about either place.
    .replace(/^(?:table \S+ has no column named |no such column: \w+\.)/, 'no such column: ')
    // Newer versions of SQLite add this advice to the same error.
    .replace(/"(.*)" - should this be a string literal in single-quotes\?$/, '$1')
  return `${GENERAL_ERRORS.has(outcome.code) ? 'SQLITE_ERROR' : outcome.code}: ${message}`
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

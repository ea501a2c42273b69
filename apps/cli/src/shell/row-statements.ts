import type { SqlValue, StatementInput } from '@dbcluster/client'

/** Parameters of one INSERT. SQLite allows 32,766, but rqlited needs quadratic time for them. */
const VALUES_MAX = 2_000
/** Columns of a SELECT. A single row of VALUES may have more, such as a rowid beside all columns of the widest table. */
const COLUMNS_MAX = 2_000

/** How rows become an INSERT. */
export interface InsertShape {
  /** `INSERT INTO table(columns)` */
  readonly head: string
  /** Gets an expression for each value of a row, and returns one for each column. */
  readonly wrap: (values: readonly string[]) => readonly string[]
}

/** An INSERT, and the rows that it adds. */
export interface RowStatement<Row> {
  readonly statement: StatementInput
  readonly rows: readonly Row[]
}

type Values = readonly SqlValue[]

/**
 * The INSERTs that add rows in their order. One parameter with all rows as JSON takes a fraction of the time of a parameter for
 * each value. So only rows with a value that JSON cannot carry exactly are sent as such parameters.
 */
export const rowStatements = <Row extends { readonly values: Values }>(
  rows: readonly Row[],
  shape: InsertShape,
): readonly RowStatement<Row>[] => {
  const all = rows.map(({ values }) => values)
  const json = asJson(all, shape)
  if (json !== undefined) return [{ statement: json, rows }]
  const size = Math.ceil(VALUES_MAX / (all[0]?.length ?? 1))
  return Array.from({ length: Math.ceil(rows.length / size) }, (_, at) => ({
    statement: asParameters(all.slice(at * size, (at + 1) * size), shape),
    rows: rows.slice(at * size, (at + 1) * size),
  }))
}

/** A column with a REAL takes two elements of a row: each value, and its divisor if it is a REAL. */
const asJson = (rows: readonly Values[], { head, wrap }: InsertShape): StatementInput | undefined => {
  const hasReal = (rows[0] ?? []).map((_, at) => rows.some((values) => typeof values[at] === 'number'))
  if (hasReal.length > COLUMNS_MAX) return undefined
  const texts: string[] = []
  for (const values of rows) {
    const elements = values.map((value, at) => elementsOf(value, hasReal[at] === true))
    if (elements.includes(undefined)) return undefined
    texts.push(`[${elements.join()}]`)
  }
  let count = 0
  const next = (): string => `(value->>${count++})`
  const columns = hasReal.map((isReal) => {
    const [value, divisor] = [next(), isReal ? next() : undefined]
    return divisor === undefined ? value : `coalesce(${value}*1.0/${divisor}/${divisor},${value})`
  })
  return [`${head} SELECT ${wrap(columns).join()} FROM json_each(?)`, [`[${texts.join()}]`]]
}

const elementsOf = (value: SqlValue, hasDivisor: boolean): string | undefined => {
  if (typeof value === 'number') return fractionOf(value)
  if (value instanceof Uint8Array || (typeof value === 'string' && value.includes('\0'))) return undefined
  return `${typeof value === 'string' ? JSON.stringify(value) : value}${hasDivisor ? ',null' : ''}`
}

/** A REAL as an integer, and a power of two to divide it by twice. That is exact. SQLite may round decimal digits to a neighbour. */
const fractionOf = (real: number): string | undefined => {
  if (Math.abs(real) >= 2 ** 62 || Object.is(real, -0)) return undefined
  for (let divisor = 1; divisor <= 2 ** 62; divisor *= 2) {
    const whole = real * divisor * divisor
    if (Number.isInteger(whole)) return `${BigInt(whole)},${BigInt(divisor)}`
  }
  return undefined
}

const asParameters = (rows: readonly Values[], { head, wrap }: InsertShape): StatementInput => [
  `${head} VALUES ${rows.map((values) => `(${wrap(values.map(placeholderOf)).join()})`).join()}`,
  rows.flatMap((values) => values.map(argumentOf)),
]

/** A whole number arrives as an INTEGER. One beyond 2^53, or infinity, is no argument at all, so it travels as a text. */
const isWholeReal = (value: SqlValue): value is number => typeof value === 'number' && Math.floor(value) === value

const placeholderOf = (value: SqlValue): string => (isWholeReal(value) ? 'CAST(? AS REAL)' : '?')

const argumentOf = (value: SqlValue): SqlValue => {
  if (isWholeReal(value) && !Number.isSafeInteger(value)) return String(value).replace('Infinity', '9e999')
  return typeof value === 'bigint' && Number.isSafeInteger(Number(value)) ? Number(value) : value
}

import { quoteIdentifier } from '../identifier.js'
import { withoutAffinity } from '../without-affinity.js'
import { applyEdits } from './edits.js'
import { type InsertShape, insertShapeOf, isConflictClause, verbOf } from './insert-shape.js'
import type { KnownSchema } from './known-schema.js'
import type { Core } from './queries.js'
import type { Scopes } from './scopes.js'
import { type Source, splitAtCommas } from './source.js'

/*
 * DO UPDATE runs for rows of the table, but their number is bounded by the rows that the statement brings. So those move into a
 * common table and get the numbers, and a row of the table finds its number by the columns of the conflict.
 */

/** The name of that common table. Applications cannot make tables with such a name. */
export const UPSERT_ROWS = '_dbcluster_rows'

/** Whether an INSERT certainly has one row at most. */
export const hasOneRow = (source: Source, { rows }: InsertShape): boolean => {
  if (rows.kind !== 'select') return rows.kind === 'defaults' || rows.rows.length === 1
  const { from, end } = rows.range
  for (let at = from; at < end; at = source.type(at) === 'lparen' ? source.close(at) + 1 : at + 1) {
    if (['FROM', 'UNION', 'VALUES'].includes(source.keyword(at))) return false
  }
  return true
}

/**
 * An upsert of several rows, with its rows in {@link UPSERT_ROWS}. Other statements stay as they are. All placeholders must have
 * names or numbers, because they move.
 * @param lastCall the token of the statement's last random function
 */
export const withUpsertRows = (source: Source, schema: KnownSchema, lastCall: number): string => {
  const whole = { from: 0, end: source.tokens.length }
  const shape = insertShapeOf(source, whole)
  if (shape === undefined || !shape.upsert || hasOneRow(source, shape)) return source.sql
  const { rows } = shape
  const range =
    rows.kind === 'values'
      ? { from: (rows.rows[0]?.open ?? 0) - 1, end: (rows.rows.at(-1)?.close ?? 0) + 1 }
      : rows.range
  const columns = insertedColumns(shape, schema).map((_, at) => `c${at}`)
  if (lastCall < range.end || columns.length === 0) return source.sql
  const start = source.tokens[range.from]?.start ?? 0
  const end = source.tokens[range.end - 1]?.end ?? start
  const query = applyEdits(source.sql.slice(0, end), withoutAffinity(source, range, columns.length)).slice(start)
  const verb = verbOf(source, whole)
  const before = source.tokens[verb]?.start ?? 0
  return applyEdits(source.sql, [
    {
      start: before,
      end: before,
      text: `${verb === 0 ? 'WITH' : ','} ${UPSERT_ROWS}(${columns})AS MATERIALIZED(${query})`,
    },
    // Without WHERE, the ON CONFLICT behind it would be taken for a join's condition.
    { start, end, text: ` SELECT * FROM ${UPSERT_ROWS} WHERE true ` },
  ])
}

/** How a row that an upsert updates finds itself in {@link UPSERT_ROWS}. Undefined unless the conflict is on inserted columns. */
export const conflictKeysOf = (
  scopes: Scopes,
  core: Core,
  shape: InsertShape,
): { readonly keys: readonly string[]; readonly matches: readonly string[]; readonly order: string } | undefined => {
  const { source, schema } = scopes
  let on = core.from
  while (on > 0 && !isConflictClause(source, on)) on -= 1
  if (source.type(on + 2) !== 'lparen') return undefined
  const inserted = insertedColumns(shape, schema)
  const alias = quoteIdentifier(scopes.tablesOf(core)[0]?.alias ?? '')
  const keys: string[] = []
  const matches: string[] = []
  for (const { from, end } of splitAtCommas(source, { from: on + 3, end: source.close(on + 2) })) {
    const isColumn = end - from === 1 || (end - from === 3 && source.type(from + 1) === 'dot')
    const place = isColumn ? inserted.indexOf(source.name(end - 1)) : -1
    if (place < 0) return undefined
    const column = `${alias}.${quoteIdentifier(source.name(end - 1))}`
    matches.push(`_dbc_${keys.length}=${roughly(column)}`, `${column}=+_dbc_${keys.length + 1}`)
    keys.push(roughly(`c${place}`), `c${place}`)
  }
  return { keys, matches, order: '' }
}

/** The same for values that any affinity or collation makes equal. An index finds these, and the column's own rules choose among them. */
const roughly = (value: string): string =>
  `iif(CAST(${value} AS NUMERIC)=+${value},${value}+0.0,lower(rtrim(${value})))`

const insertedColumns = ({ columns, table }: InsertShape, schema: KnownSchema): readonly string[] =>
  columns?.names ?? schema.get(table)?.columns ?? []

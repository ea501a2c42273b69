import { firstCallOf } from '../find-code.js'
import { asciiLower, quoteIdentifier } from '../identifier.js'
import type { TokenRange } from '../split.js'
import { withoutAffinity } from '../without-affinity.js'
import type { Edit } from './edits.js'
import { type InsertShape, insertShapeOf, verbOf } from './insert-shape.js'
import type { KnownSchema, VolatileDefault } from './known-schema.js'
import { type Source, splitAtCommas } from './source.js'

/** An INSERT or REPLACE, and what is known of its table. */
export interface Incomplete {
  readonly source: Source
  readonly schema: KnownSchema
  /** Whether the placeholder at this token has another value than NULL. @default none has */
  readonly hasValue?: (token: number) => boolean
}

/**
 * Names the columns that an INSERT or REPLACE omits and whose default differs by time or call, and writes their defaults'
 * expressions into each row. Parameters keep their numbers. No edits when there is nothing to add.
 */
export const completeInsert = (incomplete: Incomplete, range: TokenRange): readonly Edit[] => {
  const { source, schema } = incomplete
  const shape = insertShapeOf(source, range)
  if (shape === undefined) return []
  const missing = omittedDefaults(shape, schema)
  const edits = missing.length === 0 || hasWrongCount(source, shape) ? [] : completed(source, shape, missing)
  return shape.replaces ? [...insteadOfNull(incomplete, shape), ...edits].sort((a, b) => a.start - b.start) : edits
}

/** REPLACE gives a NOT NULL column its default in the place of NULL. Random defaults stay out, because a trigger cannot have them. */
const insteadOfNull = (
  { source, schema, hasValue }: Incomplete,
  { table, columns, rows }: InsertShape,
): readonly Edit[] => {
  const known = schema.get(table)
  const defaults =
    known?.defaults.filter(
      ({ notNull, expression }) => notNull === true && firstCallOf(expression, ['random', 'randomblob']) === undefined,
    ) ?? []
  if (rows.kind !== 'values' || defaults.length === 0) return []
  const names = columns?.names ?? known?.columns ?? []
  const expressions = names.map((name) => defaults.find(({ column }) => asciiLower(column) === name)?.expression)
  const isValue = (at: number): boolean => /^(?:string|number)$/.test(source.type(at) ?? '') || hasValue?.(at) === true
  return rows.rows.flatMap(({ open, close }) =>
    splitAtCommas(source, { from: open + 1, end: close }).flatMap(({ from, end }, at) => {
      if (expressions[at] === undefined || end === from || (end - from === 1 && isValue(from))) return []
      const [start, last] = [source.tokens[from]?.start ?? 0, source.tokens[end - 1]?.end ?? 0]
      return [
        { start, end: start, text: 'ifnull(' },
        { start: last, end: last, text: `,${expressions[at]})` },
      ]
    }),
  )
}

/** SQLite refuses such an INSERT, and its error must have the numbers of columns and values as they were written. */
const hasWrongCount = (source: Source, { columns, rows }: InsertShape): boolean => {
  const values = firstRow(source, rows)
  const hasStar = values.some(({ end }) => source.text(end - 1) === '*')
  return values.length > 0 && !hasStar && values.length !== columns?.names.length
}

const firstRow = (source: Source, rows: InsertShape['rows']): readonly TokenRange[] => {
  if (rows.kind === 'values')
    return rows.rows.slice(0, 1).flatMap(({ open, close }) => splitAtCommas(source, { from: open + 1, end: close }))
  const select = verbOf(source, rows.range)
  if (source.keyword(select) !== 'SELECT') return []
  let end = select + 1
  // IS DISTINCT FROM is an operator, and WINDOW may be a name.
  const endsResults = (at: number): boolean =>
    AFTER_RESULTS.test(source.keyword(at)) && source.keyword(at - 1) !== 'DISTINCT'
  while (end < rows.range.end && !endsResults(end)) {
    if (source.keyword(end) === 'WINDOW') return []
    end = source.type(end) === 'lparen' ? source.close(end) + 1 : end + 1
  }
  return splitAtCommas(source, { from: select + 1, end: Math.min(end, rows.range.end) })
}

const AFTER_RESULTS = /^(?:FROM|WHERE|GROUP|HAVING|ORDER|LIMIT|UNION|INTERSECT|EXCEPT)$/

/** The defaults that an INSERT leaves to SQLite. */
const omittedDefaults = (shape: InsertShape, schema: KnownSchema): readonly VolatileDefault[] => {
  const defaults = schema.get(shape.table)?.defaults ?? []
  if (shape.rows.kind === 'defaults') return defaults
  const { columns } = shape
  return columns === undefined ? [] : defaults.filter(({ column }) => !columns.names.includes(asciiLower(column)))
}

const completed = (source: Source, shape: InsertShape, missing: readonly VolatileDefault[]): readonly Edit[] => {
  const names = missing.map(({ column }) => quoteIdentifier(column)).join(', ')
  const values = missing.map(({ expression }) => expression).join(', ')
  const edits: Edit[] = []
  const before = (token: number, text: string): void => {
    const at = source.tokens[token]?.start ?? source.sql.length
    edits.push({ start: at, end: at, text })
  }
  if (shape.columns !== undefined) before(shape.columns.close, `, ${names}`)
  const { rows } = shape
  switch (rows.kind) {
    case 'defaults': {
      const start = source.tokens[rows.range.from]?.start ?? 0
      const end = source.tokens[rows.range.end - 1]?.end ?? start
      edits.push({ start, end, text: `(${names}) VALUES (${values})` })
      break
    }
    case 'values':
      for (const { close } of rows.rows) before(close, `, ${values}`)
      break
    case 'select': {
      before(rows.range.from, `SELECT *, ${values} FROM (`)
      for (const edit of withoutAffinity(source, rows.range, shape.columns?.names.length ?? 0)) edits.push(edit)
      const end = source.tokens[rows.range.end - 1]?.end ?? source.sql.length
      // Without WHERE, an ON CONFLICT behind it would be taken for a join's condition.
      edits.push({ start: end, end, text: ') WHERE true' })
      break
    }
  }
  return edits
}

import { firstCallOf } from '../find-code.js'
import { asciiLower, quoteIdentifier } from '../identifier.js'
import { around, type Edit, insertion } from '../syntax/edits.js'
import { type InsertShape, insertShapeOf } from '../syntax/insert-shape.js'
import { childrenOf, type Node } from '../syntax/node.js'
import { isStar } from '../syntax/queries.js'
import type { Tree } from '../syntax/tree.js'
import { withoutAffinity } from '../without-affinity.js'
import type { KnownSchema, VolatileDefault } from './known-schema.js'
import { RANDOM_FUNCTIONS } from './volatile-names.js'

/** An INSERT or REPLACE, and what is known of its table. */
export interface Incomplete {
  readonly tree: Tree
  readonly schema: KnownSchema
  /** Whether the placeholder at this token has another value than NULL. @default none has */
  readonly hasValue?: (token: number) => boolean
}

/**
 * Names the columns that an INSERT or REPLACE omits and whose default differs by time or call, and writes their defaults'
 * expressions into each row. Parameters keep their numbers. No edits when there is nothing to add.
 */
export const completeInsert = (incomplete: Incomplete, statement?: Node): readonly Edit[] => {
  const { tree, schema } = incomplete
  const shape = insertShapeOf(tree, statement)
  if (shape === undefined) return []
  const missing = omittedDefaults(shape, schema)
  const edits = missing.length === 0 || hasWrongCount(shape) ? [] : completed(tree, shape, missing)
  return shape.resolution === 'replace' ? [...insteadOfNull(incomplete, shape), ...edits] : edits
}

/** REPLACE gives a NOT NULL column its default instead of NULL. Random defaults stay out, because each row would need a value. */
const insteadOfNull = (
  { tree, schema, hasValue }: Incomplete,
  { table, columns, rows }: InsertShape,
): readonly Edit[] => {
  const known = schema.get(table)
  const defaults =
    known?.defaults.filter(
      ({ notNull, expression }) => notNull === true && firstCallOf(expression, [...RANDOM_FUNCTIONS]) === undefined,
    ) ?? []
  if (defaults.length === 0) return []
  const names = columns?.names ?? known?.columns ?? []
  const expressions = names.map((name) => defaults.find(({ column }) => asciiLower(column) === name)?.expression)
  const isValue = ({ kind, from }: Node): boolean =>
    kind === 'literal'
      ? /^(?:string|number)$/.test(tree.type(from) ?? '')
      : kind === 'parameter' && hasValue?.(from) === true
  return rows.flatMap(({ children }) =>
    children.flatMap((value, at) =>
      expressions[at] === undefined || isValue(value)
        ? []
        : around(tree.span(value), 'ifnull(', `,${expressions[at]})`),
    ),
  )
}

/** SQLite refuses such an INSERT, and its error must have the numbers of columns and values as they were written. */
const hasWrongCount = ({ columns, body, rows }: InsertShape): boolean => {
  const results = childrenOf(childrenOf(body, 'select', 'values')[0], 'result')
  const count = rows[0]?.children.length ?? (results.some(isStar) ? 0 : results.length)
  return count > 0 && count !== columns?.names.length
}

/** The defaults that an INSERT leaves to SQLite. */
const omittedDefaults = ({ table, kind, columns }: InsertShape, schema: KnownSchema): readonly VolatileDefault[] => {
  const defaults = schema.get(table)?.defaults ?? []
  if (kind === 'defaults') return defaults
  return columns === undefined ? [] : defaults.filter(({ column }) => !columns.names.includes(asciiLower(column)))
}

const completed = (tree: Tree, shape: InsertShape, missing: readonly VolatileDefault[]): readonly Edit[] => {
  const { columns, kind, body, rows } = shape
  const names = missing.map(({ column }) => quoteIdentifier(column)).join(', ')
  const values = missing.map(({ expression }) => expression).join(', ')
  const appended = (list: Node, text: string): Edit => insertion(tree.span(list).end - 1, `, ${text}`)
  const named = columns === undefined ? [] : [appended(columns.list, names)]
  if (kind === 'defaults') return [...named, { ...tree.span(body), text: `(${names}) VALUES (${values})` }]
  if (kind === 'values') return [...named, ...rows.map((row) => appended(row, values))]
  const { start, end } = tree.span(body)
  return [
    ...named,
    insertion(start, `SELECT *, ${values} FROM (`),
    ...withoutAffinity(tree, body, columns?.names.length ?? 0),
    // Without WHERE, an ON CONFLICT behind it would be taken for a join's condition.
    insertion(end, ') WHERE true'),
  ]
}

import { quoteIdentifier } from '../identifier.js'
import { applyEdits, insertion } from '../syntax/edits.js'
import { hasOneRow, type InsertShape, insertShapeOf } from '../syntax/insert-shape.js'
import { child, childrenOf, type Node } from '../syntax/node.js'
import type { Tree } from '../syntax/tree.js'
import { withoutAffinity } from '../without-affinity.js'
import type { KnownSchema } from './known-schema.js'
import type { Scopes } from './scopes.js'

/*
 * DO UPDATE runs for rows of the table, but their number is bounded by the rows that the statement brings. So those move into a
 * common table and get the numbers, and a row of the table finds its number by the columns of the conflict.
 */

/** The name of that common table. Applications cannot make tables with such a name. */
export const UPSERT_ROWS = '_dbcluster_rows'

/**
 * An upsert of several rows, with its rows in {@link UPSERT_ROWS}. Other statements stay as they are. All placeholders must have
 * names or numbers, because they move.
 * @param lastCall the statement's last random function
 */
export const withUpsertRows = (tree: Tree, schema: KnownSchema, lastCall: Node): string => {
  const shape = insertShapeOf(tree)
  if (shape === undefined || !shape.isUpsert || hasOneRow(shape)) return tree.sql
  const columns = insertedColumns(shape, schema).map((_, at) => `c${at}`)
  if (lastCall.from < shape.body.end || columns.length === 0) return tree.sql
  const span = tree.span(shape.body)
  const query = applyEdits(tree.sql, withoutAffinity(tree, shape.body, columns.length), span)
  const verb = child(tree.root, 'with')?.end ?? 0
  const common = `${verb === 0 ? 'WITH' : ','} ${UPSERT_ROWS}(${columns})AS MATERIALIZED(${query})`
  return applyEdits(tree.sql, [
    insertion(tree.tokens[verb]?.start ?? 0, common),
    // Without WHERE, the ON CONFLICT behind it would be taken for a join's condition.
    { ...span, text: ` SELECT * FROM ${UPSERT_ROWS} WHERE true ` },
  ])
}

/** How a row that an upsert updates finds itself in {@link UPSERT_ROWS}. Undefined unless the conflict is on inserted columns. */
export const conflictKeysOf = (
  scopes: Scopes,
  upsert: Node,
  shape: InsertShape,
): { readonly keys: readonly string[]; readonly matches: readonly string[]; readonly order: string } | undefined => {
  const { tree, schema } = scopes
  const terms = childrenOf(child(upsert, 'indexKey'), 'sortTerm')
  if (terms.length === 0) return undefined
  const inserted = insertedColumns(shape, schema)
  const alias = quoteIdentifier(scopes.tablesOf(upsert)[0]?.alias ?? '')
  const keys: string[] = []
  const matches: string[] = []
  for (const {
    children: [term, direction],
  } of terms) {
    const position = term?.kind === 'column' && direction === undefined ? inserted.indexOf(tree.nameOf(term)) : -1
    if (position < 0) return undefined
    const column = `${alias}.${quoteIdentifier(tree.nameOf(term))}`
    matches.push(`_dbcluster_${keys.length}=${roughly(column)}`, `${column}=+_dbcluster_${keys.length + 1}`)
    keys.push(roughly(`c${position}`), `c${position}`)
  }
  return { keys, matches, order: '' }
}

/** The same for values that any affinity or collation makes equal. An index finds these, and the column's own rules choose among them. */
const roughly = (value: string): string =>
  `iif(CAST(${value} AS NUMERIC)=+${value},${value}+0.0,lower(rtrim(${value})))`

const insertedColumns = ({ columns, table }: InsertShape, schema: KnownSchema): readonly string[] =>
  columns?.names ?? schema.get(table)?.columns ?? []

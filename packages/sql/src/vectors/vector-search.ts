import { LIMITS } from '@dbcluster/protocol'
import { type BoundPlan, typedArguments } from '../bind.js'
import { type KnownSchema, ROWID_NAMES } from '../determinism/known-schema.js'
import { Scopes } from '../determinism/scopes.js'
import { quoteIdentifier } from '../identifier.js'
import { significantTokens } from '../lexer.js'
import { numberParameters } from '../parameters.js'
import type { StatementPlan } from '../plan.js'
import { child, contains, type Node, operandsOf, unwrapped } from '../syntax/node.js'
import { parse } from '../syntax/parse.js'
import type { Position, TableUse } from '../syntax/queries.js'
import { Rewrites, sql } from '../syntax/rewrites.js'
import { isSearch, rewriteJoinedSearch } from './joined-search.js'
import { FAST_DISTANCES, fastDistance, isConstantVector, nearestRows, type Search } from './nearest-rows.js'

/** Whether {@link withVectorSearch} may change a read. */
const maySearchVectors = ({ sql }: StatementPlan): boolean => /vector_(?:top_k|distance)/i.test(sql)

/** Whether it may need the schema for that. */
export const mayUseVectorIndex = ({ sql }: StatementPlan): boolean => /vector_top_k/i.test(sql)

/**
 * A read in which each `vector_top_k` is an exact search. Its result columns keep their names.
 * @param isForReader whether it may call the distances of sqlite-vec, which private views lack
 * @throws DbClusterError `SQL_ERROR` for a missing index or wrong arguments; `SQL_FORBIDDEN` for a few joins
 */
export const withVectorSearch = <Given extends BoundPlan>(
  given: Given,
  schema: KnownSchema | undefined,
  isForReader: boolean,
): Given => {
  const { plan } = given
  if (plan.kind !== 'read' || !maySearchVectors(plan)) return given
  const tree = parse(plan.sql)
  const values = typedArguments(plan, given.args)
  const numbers = new Map(plan.parameters.uses.map(({ start, parameter }) => [start, parameter]))
  const numberOf = (node: Node): number => numbers.get(tree.span(node).start) ?? 0
  const known: Search['known'] = (node) => {
    if (node.kind === 'parameter') return values[numberOf(node) - 1]
    return node.kind === 'literal' && tree.type(node.from) === 'string' ? tree.unquoted(node.from) : undefined
  }
  const search = { tree, schema, isForReader, known }
  const scopes = new Scopes(tree, schema ?? new Map())
  const rewrites = new Rewrites(tree, 16 * LIMITS.sqlBytes)
  for (const node of tree.nodes.toReversed()) {
    const name = tree.nameOf(node)
    if (node.kind === 'parameter') rewrites.add(node, [`?${numberOf(node)} `])
    else if (isSearch(scopes, node)) rewriteSearch(node, { search, scopes, rewrites })
    else if (node.kind === 'column' && ROWID_NAMES.includes(name)) {
      // A column `rowid` in the subquery would show in `*`.
      const alias = searchWithRowid(scopes, node)
      if (alias !== undefined) rewrites.add(node, [` ${quoteIdentifier(alias)}.id `])
    } else if (node.kind === 'call' && isForReader && FAST_DISTANCES.has(name)) {
      const [column, vector, third] = operandsOf(node).toSorted((a) => (a.kind === 'column' ? -1 : 1))
      if (column?.kind === 'column' && vector !== undefined && third === undefined && isConstantVector(tree, vector))
        rewrites.add(node, fastDistance(name, [[column], sql`vector32(${vector})`], [node]))
    } else if (node.kind === 'result' && child(node, 'alias') === undefined && rewrites.touches(node)) {
      const [value] = operandsOf(node).map(unwrapped)
      const written = value?.kind === 'column' ? tree.writtenName(value) : tree.slice(node)
      if (value !== undefined) rewrites.add(node, [node, ` AS ${quoteIdentifier(written)}`])
    }
  }
  // The text is not planned again, because tenants must not call sqlite-vec themselves.
  const text = rewrites.text(false)
  const parameters = numberParameters(text, significantTokens(text), LIMITS.parameters)
  return { ...given, plan: { ...plan, sql: text, parameters }, args: values.slice(0, parameters.count) }
}

const rewriteSearch = (
  table: Node,
  { search, scopes, rewrites }: { readonly search: Search; readonly scopes: Scopes; readonly rewrites: Rewrites },
): void => {
  const rows = nearestRows(search, table)
  const isJoined = rewriteJoinedSearch(scopes, rewrites, { table, rows })
  const alias = table.parent?.kind === 'operation' || child(table, 'alias') ? '' : ' AS vector_top_k'
  if (!isJoined) rewrites.add({ from: table.from, end: (child(table, 'list') as Node).end }, [...rows, alias])
  // Applications rely on the order of the rows. It holds if the search is the outer loop.
  const siblings = table.parent?.children ?? []
  const join = isJoined || siblings[0] === table ? siblings[siblings.indexOf(table) + 1] : undefined
  if (join?.kind === 'join' && /^(?:,|JOIN|INNER)$/i.test(scopes.tree.text(join.from)))
    rewrites.add(join, [' CROSS JOIN '])
}

/** The alias of the search whose rowid a column names. Subqueries have no rowid, so SQLite passes over them. */
const searchWithRowid = (scopes: Scopes, column: Node): string | undefined => {
  const { tree } = scopes
  const [name, qualifier] = [tree.nameOf(column), tree.qualifierOf(column)]
  let isSeen = true
  for (
    let position: Position | undefined = scopes.positionOf(column);
    position !== undefined;
    position = position.query.parent
  ) {
    const { core, clause, query } = position
    const isBeside = ({ node }: TableUse): boolean => !contains(child(node, 'list') ?? { from: 0, end: 0 }, column)
    const all = core !== undefined && isSeen ? scopes.tablesOf(core).filter(isBeside) : []
    const [table, other] = all.filter((one) => (qualifier === '' ? !scopes.isQuery(one) : one.alias === qualifier))
    if (qualifier === '' && core !== undefined && isSeen) {
      const isTerm = clause === 'order' && column.parent?.kind === 'sortTerm'
      const isResult = isTerm && (scopes.aliasesOf(core).has(name) || child(query.node, 'compound') !== undefined)
      if (isResult || all.some((one) => scopes.isQuery(one) && scopes.mayReturn(one, name))) return undefined
    }
    if (table !== undefined) return other === undefined && isSearch(scopes, table.node) ? table.alias : undefined
    isSeen = query.role === 'value'
  }
  return undefined
}

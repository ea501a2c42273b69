import type { Scopes } from '../determinism/scopes.js'
import { quoteIdentifier } from '../identifier.js'
import { refusal } from '../refusals.js'
import { child, childrenOf, descendants, type Node, operandsOf } from '../syntax/node.js'
import { hasKeyword, isStar, sharesColumns, starTablesOf } from '../syntax/queries.js'
import { type Rewrites, sql, type Template } from '../syntax/rewrites.js'

/*
 * A subquery in FROM cannot name the tables before it, but a table-valued function can. So the search stands in ON, and gives its keys
 * to `json_each` as a list, which keeps their order. The subquery around `json_each` hides that function's columns from the statement.
 * SQLite must merge it into the join (https://sqlite.org/optoverview.html#flattening), or `json_each` gets no list and has no rows.
 */

/** JSON has no blobs, and an older SQLite rounds a REAL. */
const ITEM = "CASE typeof(id) WHEN 'blob' THEN json_array(hex(id)) WHEN 'real' THEN json(quote(id)) ELSE id END"
const KEYS = "(SELECT iif(type='array',unhex(value->>0),value) AS id,json AS _dbcluster_list FROM temp.json_each)"

/** One `vector_top_k` in a FROM. */
export interface JoinedSearch {
  readonly table: Node
  /** Its subquery. */
  readonly rows: Template
}

/**
 * Replaces a search whose arguments may name the tables before it.
 * @returns false if its subquery can replace it
 * @throws DbClusterError `SQL_FORBIDDEN` for a join that cannot have such a search
 */
export const rewriteJoinedSearch = (scopes: Scopes, rewrites: Rewrites, { table, rows }: JoinedSearch): boolean => {
  const { tree } = scopes
  const { core, query } = scopes.positionOf(table)
  const columns = descendants(child(table, 'list')).filter(({ kind }) => kind === 'column')
  const isLater = table.parent?.kind === 'from' && table.parent.children[0] !== table
  if (core === undefined || !isLater || columns.length === 0) return false
  const stars = starsOf(scopes, core)
  const obstacle = obstacleTo(scopes, table, stars !== undefined)
  if (obstacle !== undefined) {
    if (!columns.some((column) => scopes.ownerOf(column) === query)) return false
    const [where, hint] = obstacle
    const message = `vector_top_k() cannot take a column of its join ${where}`
    throw refusal('SQL_FORBIDDEN', message, hint, tree.span(table).start)
  }
  const alias = quoteIdentifier(tree.writtenName(child(table, 'alias')) || 'vector_top_k')
  const conditions = operandsOf(child(table, 'on')).flatMap((condition) => sql` AND ${condition}`)
  const list = sql`(SELECT json_group_array(${ITEM}) FROM ${rows})`
  rewrites.add(table, sql`${KEYS} AS ${alias} ON ${alias}._dbcluster_list=${list}${conditions} `)
  for (const [star, text] of stars ?? []) rewrites.add(star, [text])
  return true
}

/** Whether a `table` is a call of `vector_top_k`. */
export const isSearch = ({ tree }: Pick<Scopes, 'tree'>, table: Node): boolean =>
  table.kind === 'table' && tree.nameOf(table) === 'vector_top_k' && child(table, 'list') !== undefined

/** Each `*` of a SELECT, with only `id` for its searches. Undefined if one has no such form. */
const starsOf = (scopes: Scopes, core: Node): ReadonlyMap<Node, string> | undefined => {
  const { tree } = scopes
  const stars = new Map<Node, string>()
  for (const star of childrenOf(core, 'result').filter(isStar)) {
    const name = child(star, 'name')
    const tables =
      name === undefined
        ? starTablesOf(tree, core)
        : scopes.tablesOf(core).filter((one) => one.alias === tree.nameOf(name))
    if (tables === undefined) return undefined
    const columns = tables.map(({ alias, node }) => `${quoteIdentifier(alias)}.${isSearch(scopes, node) ? 'id' : '*'}`)
    if (tables.some(({ node }) => isSearch(scopes, node))) stars.set(star, ` ${columns.join(',')} `)
  }
  return stars
}

/** Where the search stands, and what to do, if the join cannot take its form. */
const obstacleTo = ({ tree }: Scopes, table: Node, hasStars: boolean): readonly [string, string] | undefined => {
  const from = table.parent as Node
  const join = from.children[from.children.indexOf(table) - 1] as Node
  const isDistinct = (select: Node): boolean => tree.keyword(select.from + 1) === 'DISTINCT'
  if (childrenOf(from, 'join').some((one) => hasKeyword(tree, one, 'RIGHT', 'FULL')))
    return ['beside a RIGHT or FULL JOIN', 'use CROSS JOIN or LEFT JOIN']
  if (hasKeyword(tree, join, 'LEFT') && tree.all('select').some(isDistinct))
    return ['in a LEFT JOIN beside DISTINCT', 'use CROSS JOIN, or GROUP BY']
  if ([join, ...childrenOf(table, 'on')].some((one) => sharesColumns(tree, one)))
    return ['with USING or NATURAL', 'write the condition with ON']
  return hasStars
    ? undefined
    : ['beside * over USING, NATURAL or a subquery without an alias', 'name the result columns']
}

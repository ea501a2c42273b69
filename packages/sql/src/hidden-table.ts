import { APPLICATION_ID_TABLE } from './application-id.js'
import { DRAWN_TABLE, POOL_TABLE } from './determinism/pool-tables.js'
import { quoteIdentifier } from './identifier.js'
import { planStatement, REWRITTEN_LIMITS, type StatementPlan } from './plan.js'
import { pragmaOf } from './pragma-syntax.js'
import { SEAL_TABLE } from './seal.js'
import { applyEdits, around, type Edit, insertion } from './syntax/edits.js'
import { child, operandsOf } from './syntax/node.js'
import { parse } from './syntax/parse.js'
import { type TableUse, tablesOf } from './syntax/queries.js'
import type { Tree } from './syntax/tree.js'

/** The hidden table that holds the idempotency keys of a database. */
export const KEYS_TABLE = '_dbcluster_keys'

/** Begins the names of the empty indexes of that table, which mark callers that have switched foreign keys off. */
export const PRAGMA_MARK_PREFIX = `${KEYS_TABLE}_pragma_`

/** The tables that nodes make in a database. */
export const HIDDEN_TABLES: readonly string[] = [
  APPLICATION_ID_TABLE,
  SEAL_TABLE,
  KEYS_TABLE,
  '_dbcluster_proof',
  POOL_TABLE,
  DRAWN_TABLE,
]

const LISTS = /^(?:sqlite_(?:temp_)?(?:schema|master)|sqlite_stat1|pragma_table_list)$/
/** {@link HIDDEN_TABLES} and their indexes have this prefix, and so do the temporary tables of rqlited's connection. */
const isShown = (name: string): string => `(${name} GLOB '_dbcluster_*') IS NOT 1`

/** Whether a statement may list the tables of its database. */
export const listsTables = ({ sql, kind, explain }: StatementPlan): boolean =>
  kind !== 'ddl' && !explain && /sqlite_(?:temp_)?(?:schema|master)|sqlite_stat1|table_list/i.test(sql)

/**
 * A statement that does not find the node's own tables, which migration tools would try to drop. Each query over
 * the catalog gets one more condition: a subquery instead of `sqlite_schema` would have no rowid.
 */
export const withoutHiddenTable = (plan: StatementPlan): StatementPlan => {
  if (!listsTables(plan)) return plan
  if (plan.verb === 'PRAGMA') {
    const { name, argument } = pragmaOf(plan.sql) ?? {}
    const isWhole = name === 'table_list' && argument === undefined
    return isWhole ? planStatement(`SELECT * FROM pragma_table_list WHERE ${isShown('name')}`) : plan
  }
  const tree = parse(plan.sql)
  const edits = tree.all('select', 'update').flatMap((core) => {
    const tables = tablesOf(tree, core)
    const lists = tables.filter(({ name, node }) => LISTS.test(name) && !tree.commonTableOf(node))
    const from = child(core, 'from')
    if (from === undefined) return []
    const isNamed = ({ alias, node }: TableUse): boolean =>
      node.parent === from && tables.filter((other) => other.alias === alias).length === 1
    const replaced = lists.filter((list) => !isNamed(list)).flatMap((list) => asSubquery(tree, list))
    const condition = lists.filter(isNamed).map(showsRow).join(' AND ')
    if (condition === '') return replaced
    const [where] = operandsOf(child(core, 'where'))
    if (where === undefined) return [...replaced, insertion(tree.span(from).end, ` WHERE ${condition} `)]
    return [...replaced, ...around(tree.span(where), ` ${condition} AND(`, ')')]
  })
  return edits.length === 0 ? plan : planStatement(applyEdits(plan.sql, edits), REWRITTEN_LIMITS)
}

const showsRow = ({ name, alias }: Pick<TableUse, 'name' | 'alias'>): string =>
  isShown(`${quoteIdentifier(alias)}.${name === 'sqlite_stat1' ? 'tbl' : 'name'}`)

/** For a table that a condition cannot name: it stands in parentheses, or twice under one name. */
const asSubquery = (tree: Tree, { name, node, text }: TableUse): readonly Edit[] => {
  const { start } = tree.span(node)
  const alias = child(node, 'alias') === undefined ? `AS ${quoteIdentifier(name)} ` : ''
  return around(
    { start, end: start + text().length },
    '(SELECT * FROM ',
    ` WHERE ${showsRow({ name, alias: name })})${alias}`,
  )
}

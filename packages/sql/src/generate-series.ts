import { ROWID_NAMES } from './determinism/known-schema.js'
import { quoteIdentifier } from './identifier.js'
import { type PlanLimits, planStatement, type StatementPlan } from './plan.js'
import { refusal } from './refusals.js'
import { applyEdits, type Edit, insertion } from './syntax/edits.js'
import { child, childrenOf, contains, descendants, type Node, operandsOf } from './syntax/node.js'
import { parse } from './syntax/parse.js'
import type { Tree } from './syntax/tree.js'

/** What the series has in libSQL beside `value`. */
const HIDDEN_COLUMNS = [...ROWID_NAMES, 'start', 'stop', 'step']
/** Where a series without an end stops in libSQL. */
const LAST = '4294967295'
const isBefore = (value: string): string => `iif(step>0,${value}<=stop,${value}>=stop)`
/** The first SELECT gives `value` the affinity of a column without a type. */
const BEGINNING =
  '(WITH RECURSIVE _dbcluster_series(value,stop,step) AS (SELECT CAST(NULL AS BLOB),0,0 WHERE 0 UNION ALL SELECT * FROM (SELECT start,stop,iif(step=0,1,step) AS step FROM (SELECT CAST('
const BETWEEN = [' AS INTEGER) AS start,CAST(', ' AS INTEGER) AS stop,CAST(', ' AS INTEGER) AS step))']
const END = ` WHERE step NOTNULL AND ${isBefore('start')} UNION ALL SELECT value+step,stop,step FROM _dbcluster_series WHERE ${isBefore('value+step')} AND typeof(value+step)='integer') SELECT value FROM _dbcluster_series)`

/**
 * Replaces `generate_series(start, stop, step)` by a recursive query, because none of our SQLites has that table. Each argument stays
 * in its position, so parameters keep their numbers.
 * @throws DbClusterError `SQL_FORBIDDEN` where a subquery cannot stand for it
 */
export const withoutSeries = (plan: StatementPlan, limits: PlanLimits): StatementPlan => {
  if (!/generate_series/i.test(plan.sql)) return plan
  const tree = parse(plan.sql)
  const tables = tree.all('table').filter((one) => tree.nameOf(one) === 'generate_series' && child(one, 'list'))
  if (tables.length === 0) return plan
  if (['createView', 'createTrigger'].includes(tree.root.kind))
    throw refusal('SQL_FORBIDDEN', 'a view or trigger cannot use generate_series()', 'count with WITH RECURSIVE')
  const named = new Set<Node>()
  for (const table of tables)
    for (let outer = table.parent; outer !== undefined; outer = outer.parent)
      if (outer.kind === 'result' && child(outer, 'alias') === undefined) named.add(outer)
  const aliases = [...named].map((one) => insertion(tree.span(one).end, ` AS ${quoteIdentifier(tree.slice(one))}`))
  return planStatement(applyEdits(plan.sql, [...tables.flatMap((table) => editsOf(tree, table)), ...aliases]), limits)
}

const readsColumn = (node: Node): boolean =>
  node.kind === 'column' || (node.kind !== 'subquery' && operandsOf(node).some(readsColumn))

/** The columns without a table's name in a clause. A subquery with its own FROM may have them itself. */
const bareColumns = (node: Node): readonly Node[] => {
  if (node.kind === 'column') return node.children.length === 0 ? [node] : []
  const hasTables = node.kind === 'subquery' && descendants(node).some(({ kind }) => kind === 'from')
  return hasTables || node.kind === 'from' ? [] : node.children.flatMap(bareColumns)
}

/** The replacement lacks the {@link HIDDEN_COLUMNS}, so SQLite would take those of an outer table. */
const refuseHiddenColumns = (tree: Tree, table: Node): void => {
  const select = table.parent?.parent
  const joined = descendants(table.parent).filter((node) => !contains(table, node))
  // Only the schema could show that a joined table has no such column.
  if (select?.kind !== 'select' || joined.some((node) => node.kind === 'table' && tree.nameOf(node) !== '')) return
  const aliases = childrenOf(select, 'result').map((result) => tree.nameOf(child(result, 'alias')))
  const hidden = HIDDEN_COLUMNS.filter((name) => !joined.some((node) => tree.nameOf(node) === name))
  for (const clause of select.children)
    for (const column of bareColumns(clause)) {
      const name = tree.nameOf(column)
      if (!hidden.includes(name) || (clause.kind !== 'result' && aliases.includes(name))) continue
      const hint = `use value or row_number() OVER (). For the column of an outer table, write TABLE.${name}`
      throw refusal('SQL_FORBIDDEN', `generate_series() has no ${name}`, hint, tree.span(column).start)
    }
}

const editsOf = (tree: Tree, table: Node): readonly Edit[] => {
  const list = child(table, 'list') as Node
  const operands = operandsOf(list)
  if (operands.length < 1 || operands.length > 3)
    throw refusal('SQL_ERROR', `generate_series() has ${operands.length} arguments`, 'pass start, stop and step')
  const isInFrom = table.parent?.kind !== 'operation'
  if (isInFrom && table.parent?.children.length !== 1 && operands.some(readsColumn)) {
    const hint = 'join a fixed series, and limit it with ON: JOIN generate_series(1, 100) AS s ON s.value <= t.n'
    throw refusal('SQL_FORBIDDEN', 'generate_series() in a join cannot take a column', hint, tree.span(table).start)
  }
  if (isInFrom) refuseHiddenColumns(tree, table)
  const [first, second, third] = BETWEEN
  const rest = [`${first}${LAST}${second}1${third}`, `${second}1${third}`, third][operands.length - 1]
  const alias = isInFrom && child(table, 'alias') === undefined ? ' AS generate_series ' : ''
  const spans = operands.map((operand) => tree.span(operand))
  return [
    { start: tree.span(table).start, end: spans[0]?.start ?? 0, text: BEGINNING },
    ...spans.map(({ end }, at) => {
      const next = spans[at + 1]
      const text = next === undefined ? `${rest}${END}${alias}` : (BETWEEN[at] ?? '')
      return { start: end, end: next?.start ?? tree.span(list).end, text }
    }),
  ]
}

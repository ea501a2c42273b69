import { isView, type KnownSchema, keyOf } from './determinism/known-schema.js'
import { withNumberedParameters } from './parameters.js'
import type { StatementPlan } from './plan.js'
import { refusal } from './refusals.js'
import { child, childrenOf, operandsOf } from './syntax/node.js'
import { parse } from './syntax/parse.js'
import { tablesOf } from './syntax/queries.js'

/** Not as a part of a name such as `orders`. A digit may come first, as in `?1LIMIT`. */
const KEYWORD = /(?<![a-z_])(?:limit|order)(?!\w)/i

/** False for a statement that surely is no UPDATE or DELETE with ORDER BY or LIMIT. */
export const mayHaveLimit = ({ verb, sql }: StatementPlan): boolean =>
  (verb === 'UPDATE' || verb === 'DELETE') && KEYWORD.test(sql)

/**
 * An UPDATE or DELETE whose LIMIT is that of a subquery on the table's key. SQLite does the same if it is compiled with that syntax
 * (https://sqlite.org/lang_delete.html#optional_limit_and_order_by_clauses), which rqlited is not.
 * @returns a text whose placeholders have their numbers; undefined for a statement without LIMIT
 * @throws DbClusterError `SQL_ERROR` for ORDER BY without LIMIT; `SQL_FORBIDDEN` for a view
 */
export const withoutLimit = (plan: StatementPlan, schema: KnownSchema): string | undefined => {
  if (!mayHaveLimit(plan)) return undefined
  const tree = parse(withNumberedParameters(plan))
  const { root } = tree
  const [tail] = childrenOf(root, 'order', 'limit')
  const [table] = tablesOf(tree, root)
  if (tail === undefined || table === undefined) return undefined
  if (child(root, 'limit') === undefined)
    throw refusal('SQL_ERROR', `ORDER BY without LIMIT on ${plan.verb}`, 'add a LIMIT, or leave ORDER BY out')
  if (isView(schema, table.name)) {
    const hint = 'the rows of a view have no key: choose them with WHERE id IN (SELECT id FROM … LIMIT …)'
    throw refusal('SQL_FORBIDDEN', `LIMIT is not possible in ${plan.verb} of a view`, hint)
  }
  const [from, where, returning] = (['from', 'where', 'returning'] as const).map((kind) => child(root, kind))
  const key = keyOf(schema, table).join(',')
  const conditions = operandsOf(where).map((condition) => `(${tree.slice(condition)})`)
  const joined = from === undefined ? '' : `,${tree.slice({ from: from.from + 1, end: from.end })}`
  const rows = [
    `SELECT ${key} FROM ${table.reference()}${joined}`,
    ...conditions.map((condition) => `WHERE ${condition}`),
    // An UPDATE with FROM changes each row of its own table once.
    ...(from === undefined ? [] : [`GROUP BY ${key}`]),
    tree.slice({ from: tail.from, end: root.end }),
  ]
  const chosen = [...(from === undefined ? [] : conditions), `(${key})IN(${rows.join(' ')})`]
  const head = tree.slice({ from: 0, end: (where ?? returning ?? tail).from })
  return `${head} WHERE ${chosen.join('AND')}${returning === undefined ? '' : tree.slice(returning)}`
}

import { LIMITS } from '@dbcluster/protocol'
import { applyEdits, type Edit } from './determinism/edits.js'
import { Scopes } from './determinism/scopes.js'
import { sourceOf } from './determinism/source.js'
import { quoteIdentifier } from './identifier.js'
import { type PlanLimits, planStatement, type StatementPlan } from './plan.js'
import { pragmaOf } from './pragma-syntax.js'

const LISTS = /^(?:sqlite_schema|sqlite_master|pragma_table_list)$/
/** The tables of the owner's application id and of a seal have this prefix, and so do the temporary tables of rqlited's connection. */
const isShown = (name: string): string => `(${name} GLOB '_dbcluster_*') IS NOT 1`

/** Whether a statement may list the tables of its database. */
export const listsTables = ({ sql, kind, explain }: StatementPlan): boolean =>
  kind !== 'ddl' && !explain && /sqlite_(?:schema|master)|table_list/i.test(sql)

/**
 * A statement that does not find the node's own tables, which migration tools would try to drop. Each query over
 * the catalog gets one more condition: a subquery in place of `sqlite_schema` would have no rowid.
 */
export const withoutHiddenTable = (
  plan: StatementPlan,
  limits: PlanLimits = { sqlMaxBytes: 4 * LIMITS.sqlBytes },
): StatementPlan => {
  if (!listsTables(plan)) return plan
  if (plan.verb === 'PRAGMA') {
    const { name, argument } = pragmaOf(plan.sql) ?? {}
    const isWhole = name === 'table_list' && argument === undefined
    return isWhole ? planStatement(`SELECT * FROM pragma_table_list WHERE ${isShown('name')}`) : plan
  }
  const scopes = new Scopes(sourceOf(plan.sql), new Map())
  const { tokens } = scopes.source
  const insert = (at: number | undefined, text: string): Edit => ({ start: at ?? 0, end: at ?? 0, text })
  const edits = scopes.outline.cores.flatMap((core) => {
    const lists = scopes.tablesOf(core).filter(({ name }) => LISTS.test(name))
    const [from, where] = [core.clauses.get('from'), core.clauses.get('where')]
    if (lists.length === 0 || from === undefined) return []
    const condition = lists.map(({ alias }) => isShown(`${quoteIdentifier(alias)}.name`)).join(' AND ')
    if (where === undefined) return [insert(tokens[from.end - 1]?.end, ` WHERE ${condition} `)]
    return [insert(tokens[where.from]?.start, ` ${condition} AND(`), insert(tokens[where.end - 1]?.end, ')')]
  })
  edits.sort((one, other) => one.start - other.start)
  return edits.length === 0 ? plan : planStatement(applyEdits(plan.sql, edits), limits)
}

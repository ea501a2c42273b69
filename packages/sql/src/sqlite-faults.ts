import { originalDefinition } from './determinism/original-definition.js'
import { isOlder } from './dialect/engine.js'
import type { StatementPlan } from './plan.js'
import type { SqlPlanner } from './planner.js'
import { refusal } from './refusals.js'
import { type Node, operandsOf } from './syntax/node.js'
import { tryParse } from './syntax/parse.js'
import { isAggregate } from './syntax/queries.js'
import type { Tree } from './syntax/tree.js'

/** A memory fault of older versions of SQLite that a statement can reach. */
interface SqliteFault {
  readonly fixedIn: string
  readonly advisories: string
  /** What is refused, and what to write instead. */
  readonly what: string
  readonly instead: string
  /** A quick test of the text; only a statement that passes it is parsed. */
  readonly mayReach: (sql: string) => boolean
  /** The node at which the statement could reach the fault. */
  readonly find: (tree: Tree) => Node | undefined
}

/** `concat_ws` multiplies the length of its separator by the number of its arguments, in 32 bits. That takes megabytes. */
const SEPARATOR_MAX_CHARS = 1_000

/** SQLite numbers the columns and the aggregate calls of an aggregate query in 16 bits, with a sign. */
const AGGREGATE_TERMS_MAX = 32_000

const findLongSeparator = (tree: Tree): Node | undefined =>
  tree.all('call').find((call) => {
    const [separator] = tree.nameOf(call) === 'concat_ws' ? operandsOf(call) : []
    if (separator === undefined) return false
    const isLiteral = separator.kind === 'literal' && tree.type(separator.from) !== 'blob'
    return !isLiteral || tree.slice(separator).length > SEPARATOR_MAX_CHARS
  })

/** Counts what the text shows. Views and subqueries that are joined several times can multiply that. */
const findManyAggregateTerms = (tree: Tree): Node | undefined => {
  const columns = new Set(tree.all('column').map((column) => `${tree.qualifierOf(column)}.${tree.nameOf(column)}`))
  const aggregates = tree.all('call', 'group').filter((node) => node.kind === 'group' || isAggregate(tree, node))
  const calls = aggregates.filter(({ kind }) => kind === 'call').length
  return Math.max(calls, columns.size) > AGGREGATE_TERMS_MAX ? aggregates[0] : undefined
}

const FAULTS: readonly SqliteFault[] = [
  {
    fixedIn: '3.49.1',
    advisories: 'CVE-2025-3277, CVE-2025-29087',
    what: 'concat_ws() with a separator that is not a short literal',
    instead: "write the separator into the statement, as in concat_ws(', ', a, b), or join the values with ||",
    mayReach: (sql) => /concat_ws/i.test(sql),
    find: findLongSeparator,
  },
  {
    fixedIn: '3.50.2',
    advisories: 'CVE-2025-6965',
    what: `an aggregate query with more than ${AGGREGATE_TERMS_MAX} columns or aggregate calls`,
    instead: 'split it into statements with at most 2000 of each',
    mayReach: (sql) =>
      sql.length > 2 * AGGREGATE_TERMS_MAX && /group|(?:avg|count|max|min|string_agg|sum|total)\b/i.test(sql),
    find: findManyAggregateTerms,
  },
]

/**
 * A planner that also refuses statements which could reach a known memory fault of SQLite.
 * @param oldestSqlite the oldest version that may run the statement, such as `3.45.1`; undefined counts as affected. It is called
 * only for such statements
 * @returns a planner that also throws DbClusterError `SQL_FORBIDDEN`
 */
export const refusingSqliteFaults = (planner: SqlPlanner, oldestSqlite: () => string | undefined): SqlPlanner => {
  const known = new WeakMap<StatementPlan, readonly Reached[]>()
  return {
    planAhead: (sql, pause) => planner.planAhead?.(sql, pause),
    plan: (sql) => {
      const plan = planner.plan(sql)
      let reached = known.get(plan)
      if (reached === undefined) {
        reached = faultsIn(plan.kind === 'ddl' ? originalDefinition(sql) : sql)
        known.set(plan, reached)
      }
      for (const { fault, offset } of reached) {
        const version = oldestSqlite()
        if (!isOlder(version, fault.fixedIn)) continue
        const message = `${fault.what} is not allowed while a node runs SQLite ${version ?? 'of an unknown version'} (${fault.advisories})`
        const hint = `${fault.instead}; or have the operator upgrade rqlite to one with SQLite ${fault.fixedIn} or newer`
        throw refusal('SQL_FORBIDDEN', message, hint, offset)
      }
      return plan
    },
  }
}

interface Reached {
  readonly fault: SqliteFault
  readonly offset: number
}

const faultsIn = (sql: string): readonly Reached[] =>
  FAULTS.flatMap((fault) => {
    const tree = fault.mayReach(sql) ? tryParse(sql) : undefined
    const node = tree && fault.find(tree)
    return tree === undefined || node === undefined ? [] : [{ fault, offset: tree.span(node).start }]
  })

import { memoized } from '@dbcluster/base/portable'
import {
  asciiLower,
  convertsDecimals,
  type Dialect,
  hasPhrase,
  isOlder,
  isRead,
  type KnownSchema,
  originalDefinition,
  reachedFrom,
  type StatementPlan,
  VIEW_ENGINE,
  writeGraphOf,
} from '@dbcluster/sql'
import type { CheckedStatement } from '../check-statements.js'

type Definitions = NonNullable<KnownSchema['definitions']>

/** The tables and views whose writes reach code that two SQLites may run differently. Names are in lower case. */
interface Doubtful {
  /** A trigger or a view has a query. */
  readonly queries: ReadonlySet<string>
  /** A trigger, an index, a default, a check or a generated column converts decimals. */
  readonly decimals: ReadonlySet<string>
}

/** Whether a write takes its rows or values from a query. CREATE VIEW and CREATE TRIGGER do not count, because they only store their queries. */
export const hasQuery = ({ kind, verb, sql }: StatementPlan): boolean =>
  (kind === 'write' || verb === 'CREATE TABLE') &&
  (hasPhrase(sql, 'SELECT') || hasPhrase(sql, 'LIMIT') || (verb === 'UPDATE' && hasPhrase(sql, 'FROM')))

/** Whether a SQLite of this version may give a decimal other last digits than that of private views. */
export const hasOtherDecimals = (version: string | undefined): boolean => isOlder(version, '3.47.0')

/** Whether a rewritten statement may leave other rows in rqlited than on a private view. A read leaves none, but an assertion decides the commit. */
export const mayDifferInRqlited = (
  statement: CheckedStatement,
  dialect: Pick<Dialect, 'engine' | 'mayNotCompile'>,
): boolean => {
  const { schema, assert } = statement
  const { plan, args } = statement.given ?? statement
  if (statement.refusal !== undefined) return false
  if (schema !== undefined && dialect.mayNotCompile([statement.plan], schema)) return true
  if (isRead(plan) && assert !== true) return false
  const { version } = dialect.engine()
  if (version === VIEW_ENGINE.version || plan.verb === 'CREATE VIEW' || plan.verb === 'CREATE TRIGGER') return false
  if (assert === true || hasQuery(plan)) return true
  const { queries, decimals } = doubtfulIn(schema?.definitions ?? NO_DEFINITIONS)
  const target = asciiLower(plan.target ?? '')
  // DROP TABLE deletes the rows first, so it reaches the triggers of other tables.
  if ((plan.kind === 'write' || plan.verb === 'DROP TABLE') && queries.has(target)) return true
  if (!hasOtherDecimals(version)) return false
  // These two name an index, and compute the columns of its table.
  const buildsIndex = plan.verb === 'CREATE INDEX' || plan.verb === 'REINDEX'
  const altersColumn = statement.onCopy !== undefined
  return altersColumn || convertsDecimals(plan, args) || (buildsIndex ? decimals.size > 0 : decimals.has(target))
}

const NO_DEFINITIONS: Definitions = []

/** Any FROM but that of a DELETE. */
const FROM = /(?<!\bdelete\s{1,9})\bfrom\b/i

const doubtfulIn = memoized((definitions: Definitions): Doubtful => {
  const { causes } = writeGraphOf(definitions)
  const reaching = (doubt: 'hasQuery' | 'converts'): ReadonlySet<string> =>
    reachedFrom(
      definitions.flatMap((row) => (doubtsOf(row)[doubt] ? asciiLower(row.table) : [])),
      causes,
    )
  return { queries: reaching('hasQuery'), decimals: reaching('converts') }
})

const doubtsOf = memoized(({ type, sql: stored }: Definitions[number]) => {
  // The queries with which the node gives a trigger its time and its random values have one result.
  const sql = originalDefinition(stored)
  const hasQuery = type === 'view' || (type === 'trigger' && FROM.test(sql))
  return { hasQuery, converts: convertsDecimals({ sql, verb: 'UPDATE' }) }
})

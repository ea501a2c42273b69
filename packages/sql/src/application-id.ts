import { type PlanLimits, planStatement, type StatementPlan } from './plan.js'
import { pragmaOf } from './pragma-syntax.js'
import { shadowFunction } from './shadow-function.js'

/*
 * The header's `application_id` holds the data version, which nodes of all releases check. The number that the owner sets is the name of
 * the only column of an empty table. So it is part of transactions, snapshots and backups, and a query for it also works where the
 * table does not exist.
 */

/** The table that holds the owner's number. A database has it only while that number is not 0. */
export const APPLICATION_ID_TABLE = '_dbcluster_application_id'

/** Reads the owner's number. */
export const OWNERS_APPLICATION_ID = `SELECT coalesce((SELECT CAST(name AS INTEGER) FROM pragma_table_info('${APPLICATION_ID_TABLE}')), 0) AS application_id`

/** The statements that store the owner's number. */
export const storeApplicationId = (id: number): readonly string[] => [
  `DROP TABLE IF EXISTS ${APPLICATION_ID_TABLE}`,
  ...(id === 0 ? [] : [`CREATE TABLE ${APPLICATION_ID_TABLE}("${id}")`]),
]

/** The statements that replicas run for `PRAGMA application_id = N`; undefined for every other plan. */
export const applicationIdWrites = ({ sql, verb, kind }: StatementPlan): readonly string[] | undefined => {
  const pragma = verb === 'PRAGMA' && kind === 'ddl' ? pragmaOf(sql) : undefined
  return pragma?.name === 'application_id' ? storeApplicationId(int32Of(pragma.argument ?? '')) : undefined
}

/** The plan of a statement that reads the owner's number wherever the given one would read the header. */
export const readingOwnersApplicationId = (plan: StatementPlan, limits: PlanLimits): StatementPlan => {
  const { sql } = plan
  if (plan.kind === 'ddl' || plan.explain || !/application_id/i.test(sql)) return plan
  if (plan.verb === 'PRAGMA')
    return pragmaOf(sql)?.name !== 'application_id' ? plan : planStatement(OWNERS_APPLICATION_ID, limits)
  const shadowed = shadowFunction(sql, 'pragma_application_id', OWNERS_APPLICATION_ID)
  return shadowed === undefined ? plan : planStatement(shadowed, limits)
}

/** As SQLite reads the argument (`sqlite3GetInt32`): its first digits, or 0 if they do not fit 32 bits. */
const int32Of = (text: string): number => {
  const number = Number(/^\+?(0x[\da-f]+)|^([-+]?\d+)/i.exec(text)?.slice(1).join('') ?? 0)
  return number === (number | 0) ? number | 0 : 0
}

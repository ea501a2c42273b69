import { foreignKeysPragma, NO_EFFECT } from './connection-pragmas.js'
import type { SqlPlanner } from './planner.js'
import { refusal } from './refusals.js'
import { shadowFunction } from './shadow-function.js'

const READ = 'SELECT 0 AS foreign_keys'

/**
 * The planner for a database that has foreign keys off. The connections that read its file do not know that, so the statements
 * carry the value. Its `plan` throws `SQL_FORBIDDEN` for `PRAGMA foreign_keys = ON`.
 */
export const plannerWithoutForeignKeys = (planner: SqlPlanner): SqlPlanner => ({
  plan: (sql) => {
    if (!/foreign_keys/i.test(sql)) return planner.plan(sql)
    const pragma = foreignKeysPragma(sql)
    if (pragma?.on === true)
      throw refusal(
        'SQL_FORBIDDEN',
        'PRAGMA foreign_keys cannot be switched on: this database was created with foreign keys off',
        'leave this PRAGMA out; or export the database, and import it under a new name at a node with database.foreign_keys: true',
      )
    if (pragma !== undefined) return planner.plan(pragma.on === false ? `PRAGMA ${NO_EFFECT}` : READ)
    const plan = planner.plan(sql)
    if (plan.kind === 'ddl' || plan.explain || plan.verb === 'PRAGMA') return plan
    const shadowed = shadowFunction(plan.sql, 'pragma_foreign_keys', READ)
    return shadowed === undefined ? plan : planner.plan(shadowed)
  },
})

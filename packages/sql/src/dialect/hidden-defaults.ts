import type { KnownSchema } from '../determinism/known-schema.js'
import { isVolatileDefault } from '../determinism/volatile.js'
import { asciiLower, quoteIdentifier } from '../identifier.js'
import type { StatementPlan } from '../plan.js'
import { refusal } from '../refusals.js'
import { parse } from '../syntax/parse.js'
import { columnsOf } from '../syntax/table-definition.js'
import type { Evaluate } from './statement.js'

/**
 * Lets SQLite compile the defaults that rqlited gets only within a marker. An export has them as they were written, and SQLite would
 * not open it if one of them were wrong.
 * @throws DbClusterError `SQL_ERROR` with SQLite's message
 */
export const checkHiddenDefaults = (plan: StatementPlan, schema: KnownSchema | undefined, evaluate: Evaluate): void => {
  const { verb, sql, target = '' } = plan
  // SQLite does not look at the columns of a table that exists.
  const isNew = verb === 'ALTER TABLE' || (verb === 'CREATE TABLE' && schema?.has(asciiLower(target)) !== true)
  if (!isNew || !/default/i.test(sql)) return
  const tree = parse(sql)
  for (const { name, defaults } of columnsOf(tree)) {
    for (const clause of defaults.filter((one) => isVolatileDefault(tree, one))) {
      try {
        evaluate(`EXPLAIN CREATE TABLE t(${quoteIdentifier(name)} ${tree.slice(clause)})`)
      } catch (error) {
        const hint = "a default cannot use columns or subqueries. Write a text in single quotes, as in datetime('now')"
        throw refusal('SQL_ERROR', String((error as Error).message), hint)
      }
    }
  }
}

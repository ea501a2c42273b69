import type { KnownSchema } from '../determinism/known-schema.js'
import { sourceOf } from '../determinism/source.js'
import { alterActionOf, columnsOf, readColumn, readTableDefinition } from '../determinism/table-definition.js'
import { isVolatileDefault } from '../determinism/volatile.js'
import { asciiLower, quoteIdentifier } from '../identifier.js'
import type { StatementPlan } from '../plan.js'
import { refusal } from '../refusals.js'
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
  const source = sourceOf(sql)
  const open = columnsOf(source)
  const { keyword, at } = alterActionOf(source)
  const added =
    verb === 'ALTER TABLE' && keyword === 'ADD' ? [readColumn(source, { from: at, end: source.tokens.length })] : []
  for (const { name, defaults } of open === undefined ? added : readTableDefinition(source, open).columns) {
    for (const range of defaults.filter((one) => isVolatileDefault(source, one))) {
      try {
        evaluate(`EXPLAIN CREATE TABLE t(${quoteIdentifier(name)} DEFAULT ${source.slice(range)})`)
      } catch (error) {
        const hint = "a default cannot use columns or subqueries. Write a text in single quotes, as in datetime('now')"
        throw refusal('SQL_ERROR', String((error as Error).message), hint)
      }
    }
  }
}

import type { DbClusterError } from '@dbcluster/protocol'
import { isRead, setClock, withLiterals } from '@dbcluster/sql'
import type { CheckedStatement } from '../../check-statements.js'
import type { Execution } from '../../execution.js'
import { readForWrite } from '../../lookups/read-for-write.js'
import { withForeignKeysOff } from '../../writes/without-foreign-keys.js'

const SCHEMA_SAYS_ROLLBACK = { sql: "SELECT 1 FROM sqlite_schema WHERE sql LIKE '%rollback%' LIMIT 1", params: [] }

/** A harmless write to put first in a multi-statement SQL text. If the text began with a read, rqlite would run only its last statement. */
const AS_WRITE = 'CREATE TEMP TABLE IF NOT EXISTS _dbcluster_insert(id INTEGER PRIMARY KEY)'

/**
 * Whether SQLite ends the whole transaction when the last of these statements fails. It does so for `OR ROLLBACK` in the statement,
 * `ON CONFLICT ROLLBACK` in a CREATE TABLE and `RAISE(ROLLBACK)` in a trigger. SQLite's error does not mention the rollback. So the statements
 * run once more, followed by a ROLLBACK, which fails if no transaction is left. Nothing is applied either way.
 * @param statements the statements as they were sent to rqlited
 * @throws DbClusterError if the request to rqlited fails
 */
export const rollsBack = async (
  execution: Execution,
  statements: readonly CheckedStatement[],
  { code }: DbClusterError,
): Promise<boolean> => {
  const last = statements.at(-1)
  if (last === undefined || isRead(last.plan) || code === 'OUTCOME_UNKNOWN') return false
  const writes = statements.filter(({ plan }) => !isRead(plan))
  const mayRollBack =
    writes.some(({ plan }) => /rollback/i.test(plan.sql)) ||
    (await readForWrite(execution, SCHEMA_SAYS_ROLLBACK)).rows.length > 0
  if (!mayRollBack) return false
  const texts = writes.map(
    ({ plan, args, moment, after = [] }) =>
      `${setClock(moment?.().nowMs ?? Date.now())};${[withLiterals(plan, args), ...after].join('\n;')}\n`,
  )
  const text = `${AS_WRITE};BEGIN IMMEDIATE;${texts.join(';')}`
  const { database, deadline, suspendsForeignKeys } = execution
  const sent = [{ sql: text }, { sql: 'ROLLBACK' }]
  const [, rollback] = await (suspendsForeignKeys === true
    ? withForeignKeysOff(execution, sent)
    : database.commit(sent, { deadline }))
  return rollback?.error !== undefined
}

import type { DbClusterError } from '@dbcluster/protocol'
import { isRead, setClock, withLiterals } from '@dbcluster/sql'
import type { CheckedStatement } from '../../check-statements.js'
import { FORGET_ID, TEMPORARY } from '../../entries/counts.js'
import type { Execution } from '../../execution.js'
import { readForWrite } from '../../lookups/read-for-write.js'
import { withForeignKeysOff } from '../../writes/without-foreign-keys.js'

const SCHEMA_SAYS_ROLLBACK = { sql: "SELECT 1 FROM sqlite_schema WHERE sql LIKE '%rollback%' LIMIT 1", params: [] }

/** Resets the last rowid, which a trigger may see. If the string began with a read, rqlite would run only the last statement. */
const START = `${TEMPORARY.sql};${FORGET_ID.sql}`

/**
 * Whether the failure of the last statement rolls back the whole transaction, as with `OR ROLLBACK`, `ON CONFLICT ROLLBACK` or `RAISE(ROLLBACK)`.
 * SQLite's error does not say so. To find out, this function runs the writes again and then sends a ROLLBACK.
 * That ROLLBACK fails if SQLite has already ended the transaction. The database is unchanged in both cases.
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
    ({ plan, args, moment, before = [], after = [] }) =>
      `${setClock(moment?.().nowMs ?? execution.database.time.nowMs())};${[...before, withLiterals(plan, args), ...after].join('\n;')}\n`,
  )
  const text = `${START};BEGIN IMMEDIATE;${texts.join(';')}`
  const { database, deadline, suspendsForeignKeys } = execution
  const sent = [{ sql: text }, { sql: 'ROLLBACK' }]
  const [, rollback] = await (suspendsForeignKeys === true
    ? withForeignKeysOff(execution, sent)
    : database.commit(sent, { deadline }))
  return rollback?.error !== undefined
}

import { DbClusterError } from '@dbcluster/protocol'
import type { CheckedStatement } from '../check-statements.js'
import { type Execution, withoutForeignKeys } from '../execution.js'
import { leaderSchema } from '../lookups/known-schema.js'
import { LOST_PRAGMA_MS } from './lost-pragmas.js'
import { openView } from './open-view.js'
import { runOnView } from './run-on-view.js'
import { BEGIN, stepOf } from './view-steps.js'

/** Unlike `changes()`, it counts the rows that actions change. */
const COUNT = { sql: 'SELECT total_changes()' }

/**
 * Finds the first write of a transaction that would fire an action of a foreign key, such as a cascade. It runs the statements on two
 * views, with and without foreign keys, and compares how many rows each changes. DROP TABLE has its own guard.
 * @param sent the statements after their rewrite
 * @throws DbClusterError as {@link runOnView} does
 */
export const findKeyAction = async (
  execution: Execution,
  sent: readonly CheckedStatement[],
): Promise<{ readonly at: number; readonly error: DbClusterError } | undefined> => {
  const { effects } = await leaderSchema(execution)
  const isWrite = ({ plan }: CheckedStatement): boolean => plan.kind === 'write'
  const mayHaveKeys = effects.parents.size > 0 || sent.some(({ plan }) => /references/i.test(plan.sql))
  if (!mayHaveKeys || !sent.some(isWrite)) return undefined
  const withKeys = await changesOf(execution, sent)
  const without = await changesOf(withoutForeignKeys(execution), sent)
  // Without a view, any write may fire one.
  const differs = (at: number): boolean =>
    withKeys === undefined || (at < withKeys.length && withKeys[at] !== without?.[at])
  const at = sent.findIndex((one, index) => isWrite(one) && differs(index))
  if (at < 0) return undefined
  execution.database.lostPragmas.onRefused(execution.caller)
  return { at, error: firesAction(sent[at] as CheckedStatement) }
}

/** For each statement before the first that fails. */
const changesOf = async (
  execution: Execution,
  sent: readonly CheckedStatement[],
): Promise<readonly number[] | undefined> => {
  const view = await openView(execution, () => [BEGIN])
  try {
    const steps = [COUNT, ...sent.flatMap((one) => [stepOf(one, false, execution.database.time.nowMs()), COUNT])]
    const result = view && (await runOnView(execution, view, { steps, stopsAtFailure: true }))
    const totals = result?.outcomes.flatMap((one, at) =>
      at % 2 === 0 && 'rows' in one ? Number(one.rows[0]?.[0]) : [],
    )
    return totals?.slice(1).map((total, at) => total - (totals[at] as number))
  } finally {
    view?.close()
  }
}

const firesAction = ({ plan }: CheckedStatement): DbClusterError =>
  new DbClusterError(
    'SQLITE_CONSTRAINT_FOREIGNKEY',
    `PRAGMA foreign_keys=OFF came on another connection and does not apply, so the ${plan.verb} on ${plan.target} would delete or change rows that refer to it`,
    {
      hint: `nothing of the transaction was applied. Send the PRAGMA and the transaction in one call, such as migrate() of a client without syncUrl (docs/libsql.md#migrations). If you want the foreign keys, send it again in ${LOST_PRAGMA_MS / 1_000} s`,
    },
  )

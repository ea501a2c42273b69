import { DbClusterError } from '@dbcluster/protocol'
import { afterDefinition, type KnownSchema } from '@dbcluster/sql'
import type { CheckedStatement } from '../check-statements.js'
import { type Execution, withoutForeignKeys } from '../execution.js'
import { type Effects, effectsOf } from '../lookups/effects.js'
import { knownSchema } from '../lookups/known-schema.js'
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
 * @param from the first statement that may be at fault
 * @throws DbClusterError as {@link runOnView} does
 */
export const findKeyAction = async (
  execution: Execution,
  sent: readonly CheckedStatement[],
  from = 0,
): Promise<{ readonly at: number; readonly error: DbClusterError } | undefined> => {
  const suspects = suspectsAmong(sent, await knownSchema(execution)).filter((at) => at >= from)
  if (suspects.length === 0) return undefined
  const withKeys = await changesOf(execution, sent)
  const without = await changesOf(withoutForeignKeys(execution), sent)
  // Without a view, any write may fire one.
  const differs = (at: number): boolean =>
    withKeys === undefined || (at < withKeys.length && withKeys[at] !== without?.[at])
  const at = suspects.find(differs)
  if (at === undefined) return undefined
  execution.database.lostPragmas.onRefused(execution.caller)
  return { at, error: firesAction(sent[at] as CheckedStatement) }
}

/** The indexes of the writes that may change or delete a row of a parent table. */
const suspectsAmong = (sent: readonly CheckedStatement[], first: KnownSchema): readonly number[] => {
  let schema = first
  let effects: Effects | undefined
  return sent.flatMap(({ plan }, at) => {
    if (plan.kind === 'ddl') [schema, effects] = [afterDefinition(schema, plan), undefined]
    if (plan.kind !== 'write') return []
    effects ??= effectsOf(schema)
    const [{ parents, withTriggers, insertsSearch }, table] = [effects, plan.target?.toLowerCase() ?? '']
    const onlyAdds = plan.isInsert && !insertsSearch && !/\b(?:replace|update)\b/i.test(plan.sql)
    return (parents.size > 0 && withTriggers.has(table)) || (parents.has(table) && !onlyAdds) ? at : []
  })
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

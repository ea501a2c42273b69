import { DbClusterError } from '@dbcluster/protocol'
import { afterDefinition, type KnownSchema } from '@dbcluster/sql'
import type { CheckedStatement } from '../check-statements.js'
import { type Execution, withoutForeignKeys } from '../execution.js'
import { atIndex } from '../failures.js'
import { type Effects, effectsOf } from '../lookups/effects.js'
import { knownSchema } from '../lookups/known-schema.js'
import { mayExpectNoKeys } from '../lookups/lost-pragmas.js'
import type { Program } from '../program.js'
import type { StatementOutcome } from '../results.js'
import { Rewriter } from '../rewrite/rewriter.js'
import { openView } from './open-view.js'
import { runOnView } from './run-on-view.js'
import { tryGuesses } from './try-program.js'
import { BEGIN, stepOf } from './view-steps.js'

/** Unlike `changes()`, it counts the rows that actions change. */
const COUNT = { sql: 'SELECT total_changes()' }

const UNDONE = { result: { rowsAffected: 0, lastInsertId: 0 } }

/** Whether a program needs {@link refuseKeyAction}: its caller may expect foreign keys to be off, and it may change a parent row. */
export const mayFireUnwanted = (execution: Execution, { statements }: Program, schema: KnownSchema): boolean =>
  mayExpectNoKeys(execution, schema) && suspectsAmong(statements, schema).length > 0

/**
 * Refuses a program if it would fire an action. The caller holds the write lock, so that no child row appears before the commit.
 * @returns undefined if the program may run
 * @throws DbClusterError the refusal of a batch, of which no statement runs
 */
export const refuseKeyAction = async (
  execution: Execution,
  { statements, atomicity }: Program,
): Promise<readonly StatementOutcome[] | undefined> => {
  const sent = await tryGuesses(new Rewriter(execution, statements, { atomicity }))
  const found = await findKeyAction(execution, sent, { isBatch: atomicity === 'batch' })
  if (found !== undefined && atomicity === 'batch') throw atIndex(found.error, found.at)
  return found && [...statements.slice(0, found.at).map(() => UNDONE), { error: found.error }]
}

/**
 * Finds the first write that would fire an action of a foreign key, such as a cascade. It runs the statements on two
 * views, with and without foreign keys, and compares how many rows each changes. DROP TABLE has its own guard.
 * @param sent the statements after their rewrite
 * @param options `from` is the first statement that may be at fault. A batch goes on after a failure
 * @throws DbClusterError as {@link runOnView} does
 */
export const findKeyAction = async (
  execution: Execution,
  sent: readonly CheckedStatement[],
  { from = 0, isBatch = false } = {},
): Promise<{ readonly at: number; readonly error: DbClusterError } | undefined> => {
  const suspects = suspectsAmong(sent, await knownSchema(execution)).filter((at) => at >= from)
  if (suspects.length === 0) return undefined
  const withKeys = await changesOf(execution, sent, !isBatch)
  const without = await changesOf(withoutForeignKeys(execution), sent, false)
  // Without a view, any write may fire one.
  const differs = (at: number): boolean =>
    withKeys === undefined || (withKeys[at] !== undefined && withKeys[at] !== without?.[at])
  const at = suspects.find(differs)
  return at === undefined ? undefined : { at, error: firesAction(sent[at] as CheckedStatement) }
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

/** For each statement that has run; undefined if it has failed. */
const changesOf = async (
  execution: Execution,
  sent: readonly CheckedStatement[],
  stopsAtFailure: boolean,
): Promise<readonly (number | undefined)[] | undefined> => {
  const view = await openView(execution, () => [BEGIN])
  try {
    const steps = [COUNT, ...sent.flatMap((one) => [stepOf(one, false, execution.database.time.nowMs()), COUNT])]
    const result = view && (await runOnView(execution, view, { steps, stopsAtFailure }))
    const totals = result?.outcomes.flatMap((one, at) =>
      at % 2 === 0 && 'rows' in one ? Number(one.rows[0]?.[0]) : [],
    )
    const hasFailed = (at: number): boolean => 'error' in (result?.outcomes[2 * at + 1] ?? {})
    return totals?.slice(1).map((total, at) => (hasFailed(at) ? undefined : total - (totals[at] as number)))
  } finally {
    view?.close()
  }
}

const firesAction = ({ plan }: CheckedStatement): DbClusterError =>
  new DbClusterError(
    'SQLITE_CONSTRAINT_FOREIGNKEY',
    `PRAGMA foreign_keys=OFF came on another connection and does not apply, so the ${plan.verb} on ${plan.target} would delete or change rows that refer to it`,
    {
      hint: 'nothing was applied. Send the PRAGMA and the writes in one call, such as migrate() of a client without syncUrl (docs/libsql.md#migrations). If you want the foreign keys, send PRAGMA foreign_keys=ON with a libSQL client and the same credential',
    },
  )

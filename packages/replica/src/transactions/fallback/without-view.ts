import { isRead } from '@dbcluster/sql'
import type { CheckedStatement } from '../../check-statements.js'
import { withExactRows } from '../../entries/exact-rows.js'
import type { Execution } from '../../execution.js'
import { resultColumns } from '../../lookups/result-columns.js'
import { firstFailure } from '../../results.js'
import { withExactCodes } from '../../writes/exact-codes.js'
import { differs, type FencedOutcome, runFenced } from '../fenced.js'
import { type Fence, readFenced } from './read-fenced.js'
import { rollsBack } from './rolls-back.js'

/** The next statements of a transaction. */
interface Next extends Fence {
  /** Its writes so far. */
  readonly earlier: readonly CheckedStatement[]
  /** In the form that rqlited needs. */
  readonly statements: readonly CheckedStatement[]
}

/**
 * Runs statements of an open transaction for which a private view lacks something. Before the first write, the replica's file answers.
 * After it, rqlited runs all earlier writes again, then these statements, and rolls back. That takes an entry of the Raft log.
 * @returns their outcomes, and whether a failure among them ends the transaction
 * @throws DbClusterError `SQLITE_BUSY_SNAPSHOT`, and why the replica did not answer
 */
export const runWithoutView = async (
  execution: Execution,
  { earlier, statements, ...fence }: Next,
): Promise<FencedOutcome & { readonly isOver: boolean }> => {
  const all = [...earlier, ...statements]
  if (all.every(({ plan }) => isRead(plan))) return { isOver: false, ...(await readFenced(execution, all, fence)) }
  const asGiven = { ...execution, statements: all.map((one) => one.given ?? one) }
  const planned = withExactRows(all, await resultColumns(asGiven, all, earlier.length))
  const ran = await runFenced(execution, planned, { version: fence.version, commits: false })
  const outcomes = await withExactCodes(asGiven, ran.outcomes, true)
  const failure = firstFailure(outcomes)
  if (failure !== undefined && failure.at < earlier.length) throw differs(execution, failure.error)
  const isOver = failure !== undefined && (await rollsBack(execution, all.slice(0, outcomes.length), failure.error))
  return { version: ran.version, outcomes: outcomes.slice(earlier.length), isOver }
}

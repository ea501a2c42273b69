import { mapInSlices } from '@dbcluster/base'
import { toDbClusterError } from '@dbcluster/protocol'
import type { CheckedStatement } from '../check-statements.js'
import { firstFailure, type StatementOutcome } from '../results.js'
import { forCaller } from '../rewrite/attempts.js'
import { isForOtherSchema } from '../rewrite/did-not-compile.js'
import { ATTEMPTS_MAX, isGuess } from '../rewrite/guesses.js'
import type { Rewriter } from '../rewrite/rewriter.js'
import { openView } from './open-view.js'
import { runOnView } from './run-on-view.js'
import { BEGIN, outcomeOnView, stepOf } from './view-steps.js'

/**
 * Runs the statements of a write on a private view, to check that they finish in time.
 * @returns undefined if the write may be sent to rqlited. Otherwise the outcomes of the failed trial, to be reported to the caller
 * @throws DbClusterError `TIMEOUT`, and the other errors of {@link runOnView} and of the rewriter
 */
export const tryProgram = async (rewriter: Rewriter): Promise<readonly StatementOutcome[] | undefined> => {
  const { execution, options } = rewriter
  const outcomes = await runTrial(rewriter)
  if (outcomes === undefined || options.atomicity === 'batch' || firstFailure(outcomes) === undefined) return undefined
  // Reject a standalone write whose trial failed on a missing table or column. Such a trial does not show how long the write would take.
  // If the write were sent anyway, a concurrent migration could make it valid, and rqlited would run it without a time limit.
  if (options.atomicity === 'single') return outcomes.some(isForOtherSchema) ? outcomes : undefined
  // The transaction failed in the trial. Do not send it: rqlited might get past the failure, and run later statements that were never timed.
  // Before reporting the failure, read through Raft to confirm that the trial did not use stale data.
  await execution.database.leaseForWrite('strong', execution.deadline)
  return forCaller(rewriter, outcomes)
}

/**
 * Runs a batch on a private view to correct the rewriter's guesses, such as how many rows need random values. Returns the statements to send.
 * A batch cannot be retried after a wrong guess, because its other statements are already committed by then.
 */
export const tryGuesses = async (rewriter: Rewriter): Promise<readonly CheckedStatement[]> => {
  if ((await runTrial(rewriter)) === undefined) rewriter.guessHigh()
  return rewriter.rewrite()
}

/**
 * Runs the write on a private view. If a guess of the rewriter proves wrong, corrects the guess and tries again.
 * @returns the outcomes. Undefined if a view cannot give a reliable result
 * @throws DbClusterError `SQLITE_BUSY_SNAPSHOT` if the view loses its snapshot of the database during the last attempt
 */
const runTrial = async (rewriter: Rewriter): Promise<readonly StatementOutcome[] | undefined> => {
  const { execution, options } = rewriter
  const transaction = options.atomicity === 'transaction'
  for (let attempt = 1; ; attempt += 1) {
    const isLast = attempt === ATTEMPTS_MAX
    // A wrong guess ends its statement early, and so hides its duration. The last attempt cannot be corrected.
    if (isLast) rewriter.guessHigh()
    const sent = await rewriter.rewrite()
    const view = await openView(execution, () => (transaction ? [BEGIN] : []))
    try {
      const steps = await mapInSlices(sent, (statement) => stepOf(statement, false, execution.database.time.nowMs()))
      const result = await runOnView(execution, view, { steps, timed: sent, stopsAtFailure: transaction })
      if (result === undefined) return undefined
      const outcomes = result.outcomes.map((outcome, at) => outcomeOnView(sent[at] as CheckedStatement, outcome))
      if (isLast || !learns(rewriter, sent, { outcomes, transaction })) return result.isEstimate ? undefined : outcomes
    } catch (error) {
      // Retry with a new view after `SQLITE_BUSY_SNAPSHOT`, which means that the view's snapshot of the database is gone.
      if (isLast || toDbClusterError(error).code !== 'SQLITE_BUSY_SNAPSHOT') throw error
    } finally {
      view.close()
    }
  }
}

/** Corrects only the rewriter's first wrong guess, because that guess may have caused the later failures. Returns false if no guess was wrong. */
const learns = (
  rewriter: Rewriter,
  sent: readonly CheckedStatement[],
  { outcomes, transaction }: { readonly outcomes: readonly StatementOutcome[]; readonly transaction: boolean },
): boolean =>
  outcomes.slice(0, sent.findLastIndex(isGuess) + 1).some((outcome, at) => {
    if (!('error' in outcome)) return false
    if (isGuess(sent[at]) && rewriter.learn(at, outcome.error)) return true
    return !transaction && sent[at]?.plan.kind === 'ddl' && rewriter.expectFailure(at)
  })

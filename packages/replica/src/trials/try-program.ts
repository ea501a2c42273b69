import { toDbClusterError } from '@dbcluster/protocol'
import type { CheckedStatement } from '../check-statements.js'
import { firstFailure, type StatementOutcome } from '../results.js'
import { forCaller } from '../rewrite/attempts.js'
import { isForOtherSchema } from '../rewrite/did-not-compile.js'
import { ATTEMPTS_MAX, isGuess, type Rewriter } from '../rewrite/rewriter.js'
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
  // Report a missing table or column right away, without sending the statement to rqlited. The trial has not shown how long the statement runs.
  // If it were sent, a concurrent migration could add the table or column, and the statement could then run without a time limit.
  if (options.atomicity === 'single') return outcomes.some(isForOtherSchema) ? outcomes : undefined
  // The transaction failed in the trial. Do not send it to rqlited, because the statements after the failure are untested.
  // Before reporting the failure, read through Raft to confirm that the trial did not use stale data.
  await execution.database.leaseForWrite('strong', execution.deadline)
  return forCaller(rewriter, outcomes)
}

/**
 * Runs a batch on a private view to correct the rewriter's guesses, such as how many rows need random values.
 * The guesses must be right before the commit, because a batch cannot be retried. @returns the statements to send
 */
export const tryGuesses = async (rewriter: Rewriter): Promise<readonly CheckedStatement[]> => {
  if ((await runTrial(rewriter)) === undefined) rewriter.guessHigh()
  return rewriter.rewrite()
}

/**
 * Runs the write on a private view, and repeats that after each wrong guess of the rewriter.
 * @returns the outcomes, or undefined if views cannot give a reliable result or the attempts are used up
 */
const runTrial = async (rewriter: Rewriter): Promise<readonly StatementOutcome[] | undefined> => {
  const { execution, options } = rewriter
  const transaction = options.atomicity === 'transaction'
  for (let attempts = 0; attempts < ATTEMPTS_MAX; attempts += 1) {
    const sent = await rewriter.rewrite()
    const view = await openView(execution, () => (transaction ? [BEGIN] : []))
    try {
      const steps = sent.map((statement) => stepOf(statement, false))
      const result = view && (await runOnView(execution, view, { steps, timed: sent, stopsAtFailure: transaction }))
      if (result === undefined) break
      const outcomes = result.outcomes.map((outcome, at) => outcomeOnView(sent[at] as CheckedStatement, outcome))
      if (!learns(rewriter, sent, { outcomes, transaction })) return result.isEstimate ? undefined : outcomes
    } catch (error) {
      // `SQLITE_BUSY_SNAPSHOT` means that the state that the view was reading is no longer available. Retry with a new view.
      if (toDbClusterError(error).code !== 'SQLITE_BUSY_SNAPSHOT') throw error
    } finally {
      view?.close()
    }
  }
  return undefined
}

/** Corrects the rewriter's first wrong guess, and returns whether there was one. Ignores later failures, because that guess may have caused them. */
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

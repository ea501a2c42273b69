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
  // If a single statement failed on a missing table or column, report that error and do not send the statement.
  // Otherwise a migration could add what is missing in the meantime, and the statement would run with its duration untested.
  if (options.atomicity === 'single') return outcomes.some(isForOtherSchema) ? outcomes : undefined
  // The transaction failed in the trial. Report the failure without sending it to rqlited, because its remaining statements are untested.
  // First read through Raft, to confirm that the failure was not caused by stale data.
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

/** Repeats the trial until the rewriter's assumptions hold. @returns undefined if private views lack a needed feature, or if no attempts are left */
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
      // If the view's snapshot is gone, repeat the trial on newer data.
      if (toDbClusterError(error).code !== 'SQLITE_BUSY_SNAPSHOT') throw error
    } finally {
      view?.close()
    }
  }
  return undefined
}

/** Lets the rewriter learn from one failure only, because the first may have caused the rest. @returns whether it learned anything new */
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

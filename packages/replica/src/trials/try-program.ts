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
 * Runs the statements of a program on a private view, to prove that they finish in time.
 * @returns their outcomes if the program must not be sent; otherwise undefined
 * @throws DbClusterError `TIMEOUT`, and the other errors of {@link runOnView} and of the rewriter
 */
export const tryProgram = async (rewriter: Rewriter): Promise<readonly StatementOutcome[] | undefined> => {
  const { execution, options } = rewriter
  const outcomes = await runTrial(rewriter)
  if (outcomes === undefined || options.atomicity === 'batch' || firstFailure(outcomes) === undefined) return undefined
  // Report a missing table or column now. Otherwise a migration could add it while the write waits for the lock, and the write would run untried.
  if (options.atomicity === 'single') return outcomes.some(isForOtherSchema) ? outcomes : undefined
  // The statements after the failure were not tried, so the transaction is not sent. A read through Raft proves that the error is not stale.
  await execution.database.leaseForWrite('strong', execution.deadline)
  return forCaller(rewriter, outcomes)
}

/** A batch cannot be sent again after a wrong guess, so a trial corrects its guesses first. @returns the statements to send */
export const tryGuesses = async (rewriter: Rewriter): Promise<readonly CheckedStatement[]> => {
  if ((await runTrial(rewriter)) === undefined) rewriter.guessHigh()
  return rewriter.rewrite()
}

/** Repeats the trial until the rewriter guesses right. @returns undefined if views lack a feature that the statements need */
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

/** Passes the first new failure to the rewriter. Later failures are ignored, because the first may have caused them. @returns whether there was one */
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

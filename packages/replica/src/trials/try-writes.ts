import { toDbClusterError } from '@dbcluster/protocol'
import type { CheckedStatement } from '../check-statements.js'
import type { Execution } from '../execution.js'
import type { StatementOutcome } from '../results.js'
import { ATTEMPTS_MAX, isGuess, type Rewriter } from '../rewrite/rewriter.js'
import { openView } from './open-view.js'
import { runOnView } from './run-on-view.js'
import { BEGIN, outcomeOnView, stepOf } from './view-steps.js'

/**
 * Runs the statements of a request on a private view, where they change nothing and delay nobody. rqlited cannot cancel a write, and
 * runs it again at each start. So a write that may take long must first end here. The rewriter learns its wrong guesses on the way.
 * @returns their outcomes; undefined if the view lacks something that they need
 * @throws DbClusterError as {@link runOnView} and the rewriter do
 */
export const tryWrites = async (
  execution: Execution,
  rewriter: Rewriter,
  transaction: boolean,
): Promise<readonly StatementOutcome[] | undefined> => {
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
      // A trial may begin again on newer data.
      if (toDbClusterError(error).code !== 'SQLITE_BUSY_SNAPSHOT') throw error
    } finally {
      view?.close()
    }
  }
  return undefined
}

/** Only the first new failure counts, because later ones may follow from it. */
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

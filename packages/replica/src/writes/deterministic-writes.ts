import type { DbClusterError } from '@dbcluster/protocol'
import { markerIn, readsCatalog } from '@dbcluster/sql'
import type { CheckedStatement } from '../check-statements.js'
import { explainFull } from '../entries/size-limit.js'
import type { Execution } from '../execution.js'
import { explainMarker } from '../failures.js'
import { asWritten } from '../reads/as-written.js'
import { firstFailure, type StatementOutcome } from '../results.js'
import { isForOtherSchema } from '../rewrite/did-not-compile.js'
import { ATTEMPTS_MAX, isGuess, type Rewriter } from '../rewrite/rewriter.js'
import { tryWrites } from '../trials/try-writes.js'

/** Runs rewritten statements. */
type Send = (statements: readonly CheckedStatement[]) => Promise<readonly StatementOutcome[]>

/**
 * Sends statements in a form that has the same effect on every replica and at every replay. If a statement fails because the
 * schema has changed since its rewrite, or because it needs more random values, it is rewritten and sent again.
 * @throws DbClusterError `NONDETERMINISTIC_SQL` and others, with `statementIndex`
 */
export const deterministically = async (rewriter: Rewriter, send: Send): Promise<readonly StatementOutcome[]> => {
  const { execution, statements, options } = rewriter
  let sent = await rewriter.rewrite()
  // A batch cannot be sent again. So a trial checks its guesses first.
  if (!options.repeatable && sent.some(isGuess)) {
    if ((await tryWrites(execution, rewriter, false)) === undefined) rewriter.guessHigh()
    sent = await rewriter.rewrite()
  }
  let outcomes = await send(sent)
  for (let attempts = 1; options.repeatable && attempts < ATTEMPTS_MAX; attempts += 1) {
    const failure = firstFailure(outcomes)
    if (failure === undefined) break
    const { at, error } = failure
    const hasLearned = isGuess(sent[at]) && rewriter.learn(at, error)
    if (!hasLearned && (attempts > 1 || !isStale(error))) break
    const next = await rewriter.rewrite()
    if (next.every((one, index) => isSame(one, sent[index]))) break
    sent = next
    outcomes = await send(sent)
  }
  return outcomes.map((outcome, at) => shown(execution, outcome, statements[at]))
}

const isSame = (one: CheckedStatement, other: CheckedStatement | undefined): boolean =>
  one.plan.sql === other?.plan.sql && one.after?.join() === other.after?.join()

const isStale = (error: DbClusterError): boolean => isForOtherSchema({ error }) || markerIn(error.message) === 'default'

/** Takes the node's own texts out of errors and rows. */
export const shown = (
  { database, sizeLimit }: Execution,
  outcome: StatementOutcome,
  statement: CheckedStatement | undefined,
): StatementOutcome => {
  if ('error' in outcome) {
    const full = sizeLimit && explainFull(outcome.error, database.name, sizeLimit)
    return { error: full ?? explainMarker(outcome.error, statement?.plan) }
  }
  const { rows } = outcome.result
  if (rows === undefined || statement === undefined || !readsCatalog(statement.plan)) return outcome
  return { result: { ...outcome.result, rows: asWritten(rows) } }
}

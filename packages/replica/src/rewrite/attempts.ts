import type { DbClusterError } from '@dbcluster/protocol'
import { markerIn, readsCatalog, shortageIn } from '@dbcluster/sql'
import type { CheckedStatement } from '../check-statements.js'
import { explainFull } from '../entries/size-limit.js'
import type { Execution } from '../execution.js'
import { explainMarker } from '../failures.js'
import { asWritten } from '../reads/as-written.js'
import { firstFailure, type StatementOutcome } from '../results.js'
import { isForOtherSchema } from './did-not-compile.js'
import { ATTEMPTS_MAX, isGuess } from './guesses.js'
import type { Rewriter } from './rewriter.js'

/** The rewritten statements that were sent in one attempt, and their outcomes. */
export interface Attempt {
  readonly sent: readonly CheckedStatement[]
  readonly outcomes: readonly StatementOutcome[]
}

/**
 * Rewrites failed statements for a retry. A retry helps if the last rewrite supplied too few random values or used an outdated schema.
 * @param attempt the number of the attempt that has just ended, starting at 1
 * @returns the statements to send next, or undefined if there should be no retry
 * @throws DbClusterError as {@link Rewriter.rewrite} does
 */
export const rewriteAfter = async (
  rewriter: Rewriter,
  { sent, outcomes }: Attempt,
  attempt: number,
): Promise<readonly CheckedStatement[] | undefined> => {
  const failure = firstFailure(outcomes)
  if (failure === undefined || rewriter.options.atomicity === 'batch' || attempt === ATTEMPTS_MAX) return undefined
  const hasLearned = isGuess(sent[failure.at]) && rewriter.learn(failure.at, failure.error)
  if (!hasLearned && (attempt > 1 || !isStale(failure.error))) return undefined
  const next = await rewriter.rewrite()
  return next.every((one, at) => isSame(one, sent[at])) ? undefined : next
}

const isSame = (one: CheckedStatement, other: CheckedStatement | undefined): boolean =>
  one.plan.sql === other?.plan.sql &&
  one.after?.join() === other.after?.join() &&
  one.before?.join().length === other.before?.join().length

const isStale = (error: DbClusterError): boolean =>
  isForOtherSchema({ error }) || markerIn(error.message) === 'default' || shortageIn(error.message) !== undefined

/** Makes errors and rows look as if the node had not rewritten the caller's statements. */
export const forCaller = (
  { execution, statements }: Rewriter,
  outcomes: readonly StatementOutcome[],
): readonly StatementOutcome[] => outcomes.map((outcome, at) => shown(execution, outcome, statements[at]))

const shown = (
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

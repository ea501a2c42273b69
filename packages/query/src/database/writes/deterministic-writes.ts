import type { DbClusterError } from '@dbcluster/protocol'
import { isRead, markerIn, readsCatalog } from '@dbcluster/sql'
import type { CheckedStatement } from '../check-statements.js'
import type { Execution } from '../execution.js'
import { explainMarker } from '../failures.js'
import { asWritten } from '../reads/as-written.js'
import type { StatementOutcome } from '../results.js'
import { isForOtherSchema } from './did-not-compile.js'
import { plainly } from './exact-rows.js'
import { Rewriter, type WriteOptions } from './rewriter.js'
import { explainFull } from './size-limit.js'
import { UNDO, writeUnits } from './write-units.js'

export type { WriteOptions } from './rewriter.js'

/** Attempts of one request. Each gets further than the one before; a few are usual for thousands of random values. */
const ATTEMPTS_MAX = 100
/** Each statement of a batch that fails for a reason of its own costs a trial. After so many, the trials get shorter; after twice as many, they end. */
const OWN_FAILURES_MAX = 8

/** Runs rewritten statements. @param forRqlited gives them with the form that rqlited needs for their reads too */
export type Send = (
  statements: readonly CheckedStatement[],
  forRqlited: () => Promise<readonly CheckedStatement[]>,
) => Promise<readonly StatementOutcome[]>

/**
 * Sends statements in a form that has the same effect on every replica and at every replay. If a statement fails because the
 * schema has changed since its rewrite, or because it needs more random values, it is rewritten and sent again.
 * @throws DbClusterError `NONDETERMINISTIC_SQL` and others, with `statementIndex`
 */
export const deterministically = async (
  execution: Execution,
  statements: readonly CheckedStatement[],
  options: WriteOptions,
  send: Send,
): Promise<readonly StatementOutcome[]> => {
  const rewriter = new Rewriter(execution, statements, options)
  let sent = await rewriter.rewrite()
  if (!options.repeatable && options.onCopy !== true && sent.some(isGuess))
    sent = await tried(execution, rewriter, sent)
  const forRqlited = (): Promise<readonly CheckedStatement[]> => rewriter.rewrite(false)
  let outcomes = await send(sent, forRqlited)
  for (let attempts = 1; options.repeatable && attempts < ATTEMPTS_MAX; attempts += 1) {
    const failure = firstFailure(outcomes)
    if (failure === undefined) break
    const { at, error } = failure
    const hasLearned = isGuess(sent[at]) && rewriter.learn(at, error)
    if (!hasLearned && (attempts > 1 || !isStale(error))) break
    const next = await rewriter.rewrite()
    if (next.every((one, index) => isSame(one, sent[index]))) break
    sent = next
    outcomes = await send(sent, forRqlited)
  }
  return outcomes.map((outcome, at) => shown(execution, outcome, statements[at]))
}

/**
 * A batch cannot be sent again. So its guesses are checked first, in a transaction that is rolled back.
 * @returns the statements with better guesses
 */
const tried = async (
  { database, deadline, viaFollower }: Execution,
  rewriter: Rewriter,
  first: readonly CheckedStatement[],
): Promise<readonly CheckedStatement[]> => {
  let statements = first
  /** The writes up to the last guess, except those that fail for reasons of their own. */
  let indexes = [...first.keys()]
    .slice(0, first.findLastIndex(isGuess) + 1)
    .filter((at) => !isRead((first[at] as CheckedStatement).plan) && first[at]?.refusal === undefined)
  let ownFailures = 0
  for (let attempts = 0; attempts < ATTEMPTS_MAX && indexes.some((at) => isGuess(statements[at])); attempts += 1) {
    const units = writeUnits(plainly(indexes.flatMap((at) => statements[at] ?? [])), true, true)
    const call = { deadline, viaFollower, transaction: true, returnsRows: true }
    const results = await database.commit([...units.statements, UNDO], call)
    const failure = firstFailure(units.collect(results.slice(0, units.statements.length)))
    if (failure === undefined) break
    const at = indexes[failure.at] ?? 0
    if (isGuess(statements[at]) && rewriter.learn(at, failure.error)) {
      statements = await rewriter.rewrite()
      continue
    }
    indexes = indexes.filter((index) => index !== at)
    if (statements[at]?.plan.kind === 'ddl') {
      rewriter.expectFailure(at)
      statements = await rewriter.rewrite()
    }
    ownFailures += 1
    if (ownFailures === 2 * OWN_FAILURES_MAX) break
    if (ownFailures !== OWN_FAILURES_MAX) continue
    // Further trials leave the ordinary writes out. A high guess covers the rows that those add.
    indexes = indexes.filter((index) => isGuess(statements[index]) || statements[index]?.plan.kind === 'ddl')
    rewriter.guessHigh()
    statements = await rewriter.rewrite()
  }
  return statements
}

/** Whether this statement or a later one fails if the node has guessed wrong. */
const isGuess = (statement: CheckedStatement | undefined): boolean =>
  (statement?.drawnBytes ?? 0) > 0 || (statement?.after?.length ?? 0) > 0 || statement?.isReliedOn === true

const isSame = (one: CheckedStatement, other: CheckedStatement | undefined): boolean =>
  one.plan.sql === other?.plan.sql && one.after?.join() === other.after?.join()

const firstFailure = (
  outcomes: readonly StatementOutcome[],
): { readonly at: number; readonly error: DbClusterError } | undefined => {
  const at = outcomes.findIndex((outcome) => 'error' in outcome)
  const outcome = outcomes[at]
  return outcome !== undefined && 'error' in outcome ? { at, error: outcome.error } : undefined
}

const isStale = (error: DbClusterError): boolean => isForOtherSchema({ error }) || markerIn(error.message) === 'default'

/** Takes the node's own texts out of errors and rows. */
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

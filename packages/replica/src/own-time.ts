/**
 * How long SQLite has worked on one statement of a client, not counting waits. All rewritten forms of the statement share this object.
 * If a statement is executed more than once, for example first in a trial, only the last execution counts.
 */
export interface OwnTime {
  ms: number
}

/** A statement whose run time is recorded. Statements that the node adds have no `ownTime`. */
export interface Timed {
  readonly ownTime?: OwnTime | undefined
}

/** Records how long SQLite worked on a statement. */
export const noteOwnTime = (statement: Timed | undefined, ms: number | undefined): void => {
  if (statement?.ownTime !== undefined && ms !== undefined) statement.ownTime.ms = ms
}

/** Records how long SQLite worked on each statement. `times` has the same order as `statements`. */
export const noteOwnTimes = (statements: readonly Timed[] | undefined, times: readonly number[]): void => {
  for (const [at, ms] of times.entries()) noteOwnTime(statements?.[at], ms)
}

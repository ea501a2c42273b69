/**
 * How long SQLite has worked on one statement of a client, without any wait. All rewritten forms of the statement share this object.
 * A statement can run more than once, such as in a trial. Then its last run counts.
 */
export interface OwnTime {
  ms: number
}

/** A statement whose run time is recorded. Statements that the node adds have no `ownTime`. */
export interface Timed {
  readonly ownTime?: OwnTime | undefined
}

/** Notes the time of a run. */
export const noteOwnTime = (statement: Timed | undefined, ms: number | undefined): void => {
  if (statement?.ownTime !== undefined && ms !== undefined) statement.ownTime.ms = ms
}

/** Notes the times of statements that ran together, by their index. */
export const noteOwnTimes = (statements: readonly Timed[] | undefined, times: readonly number[]): void => {
  for (const [at, ms] of times.entries()) noteOwnTime(statements?.[at], ms)
}

import type { Connection } from './connection.js'
import { ReadFailure } from './read-failure.js'
import { ResultBudget } from './result-budget.js'
import { type Times, timed } from './times.js'
import type { ReadOutcome, ReadsJob } from './types.js'

/**
 * Runs statements in one read transaction, within the limits of one result.
 * @throws ReadFailure any but `sqlite`, which is the outcome of its statement
 */
export const readTogether = (
  connection: Pick<Connection, 'read' | 'end'> & { begin(): unknown },
  { statements, limits, stopsAtFailure }: ReadsJob,
  times?: Times,
): readonly ReadOutcome[] => {
  const budget = new ResultBudget(limits)
  const outcomes: ReadOutcome[] = []
  connection.begin()
  try {
    for (const statement of statements) {
      try {
        outcomes.push(budget.spend((left) => timed(times, outcomes.length, () => connection.read(statement, left))))
      } catch (error) {
        if (!(error instanceof ReadFailure) || error.reason !== 'sqlite') throw error
        outcomes.push({ failure: error.message })
        if (stopsAtFailure) break
      }
    }
    return outcomes
  } finally {
    connection.end()
  }
}

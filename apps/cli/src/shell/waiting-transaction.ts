import { DbClusterError, LIMITS } from '@dbcluster/protocol'
import { checkInTransaction, planStatement, type StatementPlan } from '@dbcluster/sql'

/** Checks a statement as far as that is possible without the node's limits and its transaction. @throws DbClusterError */
export const checkStatement = (sql: string): StatementPlan =>
  checkInTransaction({ plan: (text) => planStatement(text, { sqlMaxBytes: Number.MAX_SAFE_INTEGER }) }, sql)

/**
 * A transaction of a script: its statements wait here, and COMMIT sends them as one request. So a slow pipe cannot make it expire,
 * and it holds up other writers for one request only.
 */
export class WaitingTransaction {
  readonly #statements: string[] = []
  /** Whether a script has lost one of its statements. COMMIT applies none of the others then. */
  isIncomplete = false

  get statements(): readonly string[] {
    return this.#statements
  }

  /** Checks a statement as the nodes do, so that its mistakes show at once. @throws DbClusterError */
  add(sql: string): void {
    if (this.#statements.length === LIMITS.statementsPerRequest) {
      throw new DbClusterError(
        'REQUEST_TOO_LARGE',
        `a transaction has at most ${LIMITS.statementsPerRequest} statements`,
        {
          hint: 'COMMIT what is there, and go on with another transaction',
        },
      )
    }
    checkStatement(sql)
    this.#statements.push(sql)
  }
}

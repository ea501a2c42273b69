import { DbClusterError, LIMITS } from '@dbcluster/protocol'
import { planStatement } from '@dbcluster/sql'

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
    planStatement(sql, { sqlMaxBytes: Number.MAX_SAFE_INTEGER })
    this.#statements.push(sql)
  }
}

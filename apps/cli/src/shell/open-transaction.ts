import type { Database, Transaction } from '@dbcluster/client'
import { DbClusterError, toDbClusterError } from '@dbcluster/protocol'
import { type Outcome, performWithin } from './perform.js'

const START_OVER = 'type ROLLBACK, and then run the transaction again from BEGIN'

/**
 * A transaction that a person types: each statement runs at once. The node may end it at any time. It then refuses all statements
 * until COMMIT or ROLLBACK, because they would otherwise be applied one by one (I11).
 */
export class OpenTransaction {
  /** Whether a statement of a file has failed within it. COMMIT applies nothing then. */
  isIncomplete = false
  /** How many statements have succeeded. */
  count = 0
  readonly #transaction: Transaction

  constructor(database: Database) {
    this.#transaction = database.begin()
  }

  /** Whether it was committed or rolled back, also by the node. */
  get isOver(): boolean {
    return this.#transaction.isOver
  }

  /** Runs a statement. A refused statement changes nothing, and the transaction goes on. @throws DbClusterError */
  async run(statement: { readonly sql: string; readonly types: boolean }, signal: AbortSignal): Promise<Outcome> {
    if (this.isOver) throw ended('the transaction has ended, so this statement was not run', START_OVER)
    try {
      const outcome = await performWithin(this.#transaction, statement, signal)
      this.count++
      return outcome
    } catch (thrown) {
      if (!this.isOver) throw thrown
      throw ended(`the transaction has ended, and nothing of it was applied: ${reasonOf(thrown)}`, START_OVER)
    }
  }

  /** The transaction stays open if a deferred constraint fails. @throws DbClusterError */
  async commit(signal: AbortSignal): Promise<void> {
    if (this.isOver) throw ended('the transaction had ended, and nothing of it was applied', 'run it again from BEGIN')
    try {
      await this.#transaction.commit({ signal })
    } catch (error) {
      if (toDbClusterError(error).code !== 'OUTCOME_UNKNOWN') throw error
      const isCommitted = await this.#transaction.wasCommitted({ signal }).catch(() => Promise.reject(error))
      if (!isCommitted) throw ended('the commit got no answer, and nothing was applied', 'run it again from BEGIN')
    }
  }

  /** Never fails: a node that does not get the request ends the transaction by itself. */
  async rollback(): Promise<void> {
    await this.#transaction.rollback().catch(() => undefined)
  }
}

const ended = (message: string, hint: string): DbClusterError =>
  new DbClusterError('TRANSACTION_NOT_FOUND', message, { hint })

/** For a transaction that it has rolled back, the node names a cause after a colon. Without one, the time was over. */
const reasonOf = (thrown: unknown): string => {
  const { code, message, details } = toDbClusterError(thrown)
  if (code === 'CANCELLED') return 'you cancelled its statement'
  if (details?.fate !== 'rolledBack') return message
  return /: (.+)/s.exec(message)?.[1] ?? 'it was idle for 10 s, or for 2 s while others waited, or open for 60 s'
}

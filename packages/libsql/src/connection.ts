import { DbClusterError, fromErrorBody, isStatementRefusal, toDbClusterError } from '@dbcluster/protocol'
import type { StreamState } from './baton.js'
import { type Executor, hasFailed, type Outcome, type Statement } from './executor.js'
import type { Session } from './session.js'

/** What a connection keeps between two requests. */
type ConnectionState = Omit<StreamState, 'stored'>

/** A transaction that the client has begun. The nodes know it by a name, from its first statement on. */
interface Open {
  readonly kind: 'open'
  readonly name: string | undefined
  readonly immediate: boolean
}

/** The server has ended the transaction, but the client has not. The next statement fails with `error`. */
interface Ended {
  readonly kind: 'ended'
  readonly error: DbClusterError
  /** SQLite itself has rolled it back, as after `OR ROLLBACK`. */
  readonly bySqlite?: boolean | undefined
}

type State = { readonly kind: 'autocommit' } | Open | Ended

const AUTOCOMMIT: State = { kind: 'autocommit' }

/**
 * What a client takes for a connection to SQLite: statements run by themselves, or in the transaction that is open. Only the client's
 * COMMIT or ROLLBACK, or {@link askAutocommit}, leads back to autocommit. So the rest of a transaction that the server has ended is
 * never committed by itself.
 */
export class Connection {
  readonly executor: Executor
  readonly session: Session
  #state = AUTOCOMMIT

  /** @param state at the end of an earlier request */
  constructor(executor: Executor, state: ConnectionState = {}) {
    const { transaction, ended, bySqlite, foreignKeys = true, readOnly = false, savepoints } = state
    const past = state.past && { last_insert_rowid: BigInt(state.past[0]), changes: state.past[1] }
    this.executor = executor
    this.session = { foreignKeys, isReported: state.isReported === true, past, readOnly, savepoints }
    if (ended !== undefined) this.#state = { kind: 'ended', error: fromErrorBody(ended), bySqlite }
    else if (transaction !== undefined) this.#state = { kind: 'open', name: transaction, immediate: false }
  }

  /** Whether the client is outside of a transaction. */
  get autocommit(): boolean {
    return this.#state.kind === 'autocommit'
  }

  /** Answers a client that asks. If SQLite has rolled back, that client now knows it, and will send no ROLLBACK. */
  askAutocommit(): boolean {
    if (this.#state.kind === 'ended' && this.#state.bySqlite) this.#state = AUTOCOMMIT
    return this.autocommit
  }

  begin(immediate: boolean): void {
    this.#state = { kind: 'open', name: undefined, immediate }
  }

  /** Runs one statement, in the open transaction if there is one. */
  async ask(statement: Statement): Promise<Outcome | undefined> {
    return (this.autocommit ? await this.executor.each([statement]) : await this.run([statement]))[0]
  }

  /** Runs all statements or none, while no transaction is open. Where one fails, its outcome is the last. */
  async together(statements: readonly Statement[]): Promise<readonly Outcome[]> {
    const { executor } = this
    if (this.session.foreignKeys || statements.every(({ isRead }) => isRead)) return executor.together(statements, true)
    if (!statements.some(({ isRead, returning }) => isRead || returning)) return executor.together(statements, false)
    // Without foreign keys, only a transaction that stays open gives rows.
    const { transaction, outcomes } = await executor.interact({
      transaction: undefined,
      immediate: true,
      foreignKeys: false,
      statements,
      end: 'commit',
    })
    await this.#rollBack(transaction)
    return outcomes
  }

  /**
   * Runs statements in the transaction, up to the first that fails.
   * @throws DbClusterError where no statement is at fault; the transaction has ended then
   */
  async run(statements: readonly Statement[], end?: 'commit'): Promise<readonly Outcome[]> {
    const state = this.#state
    if (state.kind === 'autocommit') throw new DbClusterError('INTERNAL', 'no transaction is open')
    if (state.kind === 'ended') {
      if (!state.bySqlite) await this.abort(state.error)
      return [{ error: state.error }]
    }
    try {
      return await this.#interact(state, statements, end)
    } catch (thrown) {
      const error = toDbClusterError(thrown)
      if (isStatementRefusal(error) && statements.length > 0) return this.#upToRefusal(statements, error)
      await this.abort(error)
      if (error.status !== 400) throw error
      return [{ error }]
    }
  }

  /** What a later request needs to go on. */
  async suspend(): Promise<ConnectionState> {
    if (this.#state.kind === 'open' && this.#state.name === undefined) {
      // No statement can report this error, so the next one does.
      const [outcome] = await this.run([])
      if (outcome !== undefined && hasFailed(outcome)) this.#state = { kind: 'ended', error: outcome.error }
    }
    const state = this.#state
    const { foreignKeys, isReported, past, readOnly, savepoints } = this.session
    const kept = {
      foreignKeys,
      ...(isReported && { isReported }),
      past: past && ([String(past.last_insert_rowid), Number(past.changes)] as const),
    }
    if (state.kind === 'autocommit') return kept
    if (state.kind === 'open') return { transaction: state.name, readOnly, savepoints, ...kept }
    const { code, message, hint } = state.error
    return {
      ended: { code, message, ...(hint !== undefined && { hint }) },
      ...(state.bySqlite && { bySqlite: true }),
      ...kept,
    }
  }

  /** Ends the transaction for the client. @throws DbClusterError `TRANSACTION_NOT_FOUND` if it was committed; `OUTCOME_UNKNOWN` if it may be */
  rollback(): Promise<void> {
    return this.#leave(AUTOCOMMIT)
  }

  /** Ends the transaction against the client's will: all statements fail until it rolls back. */
  async abort(cause: DbClusterError): Promise<void> {
    await this.#leave({ kind: 'ended', error: closedBy(cause) }).catch(() => undefined)
  }

  async #interact(open: Open, statements: readonly Statement[], end?: 'commit'): Promise<readonly Outcome[]> {
    const { name, immediate } = open
    const isUnused = name === undefined && statements.length === 0
    const { transaction, outcomes } =
      isUnused && end === 'commit'
        ? { transaction: undefined, outcomes: [] }
        : await this.executor.interact({
            transaction: name,
            immediate: immediate && name === undefined,
            statements,
            ...(name === undefined && !this.session.foreignKeys && { foreignKeys: false }),
            ...(end && { end }),
          })
    const failure = outcomes.find(hasFailed)?.error
    if (transaction !== undefined) this.#state = { kind: 'open', name: transaction, immediate }
    else if (end === 'commit' && failure === undefined) this.#state = AUTOCOMMIT
    else
      this.#state = {
        kind: 'ended',
        error: closedBy(failure),
        bySqlite: outcomes.slice(0, statements.length).some(hasFailed),
      }
    return outcomes
  }

  /** A node checks all statements before it runs the first one. SQLite would have run those before the refused one. */
  async #upToRefusal(statements: readonly Statement[], error: DbClusterError): Promise<readonly Outcome[]> {
    const count = Math.min(error.statementIndex ?? 0, statements.length - 1)
    const before = count === 0 ? [] : await this.run(statements.slice(0, count))
    return before.some(hasFailed) ? before : [...before, { error }]
  }

  async #leave(next: State): Promise<void> {
    const state = this.#state
    this.#state = next
    if (state.kind === 'open') await this.#rollBack(state.name)
  }

  async #rollBack(transaction: string | undefined): Promise<void> {
    if (transaction === undefined) return
    try {
      await this.executor.interact({ transaction, immediate: false, statements: [], end: 'rollback' })
    } catch (error) {
      // Only a commit applies anything, and a node that this request did not reach lets the transaction expire.
      const fate = toDbClusterError(error).details?.fate
      if (fate === 'committed' || fate === 'inDoubt') throw error
    }
  }
}

/** The error of each later statement. */
const closedBy = (cause: DbClusterError | undefined): DbClusterError => {
  if (cause?.code === 'TRANSACTION_CLOSED') return cause
  // What went wrong inside is for the log.
  const reason = cause === undefined || cause.code === 'INTERNAL' ? 'an earlier error' : cause.message.slice(0, 300)
  return new DbClusterError('TRANSACTION_CLOSED', `the transaction has ended, send ROLLBACK first. Cause: ${reason}`)
}

import { DbClusterError, fromErrorBody, isDbClusterError, isStatementRefusal } from '@dbcluster/protocol/client'
import pLimit from 'p-limit'
import { CALL_OPTIONS, type Caller, type CallOptions, callOptionsOf } from './caller.js'
import { checkOptions, type OptionNames } from './check-options.js'
import { refuseKey } from './idempotency-key.js'
import { type Row, type StatementOutcome, toOutcome } from './results.js'
import type { SqlFragment } from './sql.js'
import type { SqlInputArgs } from './sql-values.js'
import { type StatementInput, toStatement, toStatements } from './statements.js'
import type { OperationOf } from './transport.js'

type End = NonNullable<OperationOf<'interact'>['end']>

/** How a transaction that stays open begins. */
export interface BeginOptions {
  /**
   * Whether other writes wait from its first statement on. With `false` they wait only after its first write, which fails with
   * `SQLITE_BUSY_SNAPSHOT` if others have written since its first read. Use `false` for a transaction that only reads.
   * @default true
   */
  readonly immediate?: boolean
}

const BEGIN_OPTIONS: OptionNames<BeginOptions> = { immediate: '', 'transaction([…])': 'foreignKeys' }
const STATEMENT_OPTIONS: OptionNames<CallOptions> = { ...CALL_OPTIONS, 'commit()': 'end' }

/**
 * A transaction that stays open between calls. It sees its own writes; others see them after {@link Transaction.commit}. A statement
 * that fails or is refused changes nothing, and the transaction goes on. Any other error ends it, and all later calls fail. Its calls
 * are sent one after the other.
 */
export class Transaction {
  readonly #caller: Caller
  readonly #database: string
  readonly #immediate: boolean
  /** What the nodes call it; undefined before the first statement. */
  #name: string | undefined
  #isOver = false
  /** Undefined after a commit that ended with an error. */
  #isCommitted: boolean | undefined = false
  readonly #requests = pLimit(1)

  /** @internal use `database.begin()` */
  constructor(caller: Caller, database: string, options: BeginOptions = {}) {
    checkOptions('begin', options, BEGIN_OPTIONS)
    const { immediate = true } = options
    this.#immediate = immediate
    this.#caller = caller
    this.#database = database
  }

  /** Whether it has ended. */
  get isOver(): boolean {
    return this.#isOver
  }

  /** Runs one statement of any kind; `rows` has what it gives. @throws DbClusterError `SQLITE_BUSY` and what SQLite says */
  async execute<T = Row>(
    statement: string | SqlFragment,
    args?: SqlInputArgs,
    options?: CallOptions,
  ): Promise<StatementOutcome<T>> {
    const [outcome] = await this.#send<T>([toStatement(statement, args)], undefined, options)
    return outcome as StatementOutcome<T>
  }

  /** Runs statements up to the first failure. @throws DbClusterError its error, with `statementIndex` */
  async batch(statements: readonly StatementInput[], options?: CallOptions): Promise<readonly StatementOutcome[]> {
    return this.#send(toStatements(statements), undefined, options)
  }

  /**
   * Keeps what the transaction did.
   * @throws DbClusterError `SQLITE_BUSY_SNAPSHOT` when it has writes, and the data has changed since it began: nothing was applied
   */
  async commit(options?: CallOptions): Promise<void> {
    await this.#send([], 'commit', options)
  }

  /**
   * Whether its changes were kept. Call it after {@link commit} has failed with `OUTCOME_UNKNOWN` or `CANCELLED`: it asks the nodes.
   * If the commit has not arrived, it rolls the transaction back, so `false` is final.
   * @throws DbClusterError `OUTCOME_UNKNOWN` if no node knows it
   */
  async wasCommitted(options: CallOptions = {}): Promise<boolean> {
    checkOptions('wasCommitted', options, CALL_OPTIONS)
    await this.#requests(() => undefined)
    const transaction = this.#name
    if (this.#isCommitted !== undefined || transaction === undefined) return this.#isCommitted === true
    const [named, given] = [{ database: this.#database, transaction }, callOptionsOf(options)]
    const ask = async () => (await this.#caller.call<'outcome'>({ op: 'outcome', ...named }, given)).result.outcome
    let outcome = await ask()
    if (outcome === 'open') {
      await this.#caller
        .call({ op: 'interact', statements: [], end: 'rollback', ...named }, given)
        .catch(() => undefined)
      outcome = await ask()
    }
    if (outcome === 'open' || outcome === 'unknown')
      throw new DbClusterError('OUTCOME_UNKNOWN', 'no node knows whether the transaction was committed', {
        hint: 'read the data before you run it again',
      })
    this.#isCommitted = outcome === 'committed'
    return this.#isCommitted
  }

  /** Undoes what the transaction did. It may have ended already. */
  async rollback(options?: CallOptions): Promise<void> {
    await this.#requests(() => undefined)
    if (!this.#isOver) await this.#send([], 'rollback', options)
  }

  #send<T>(
    statements: OperationOf<'interact'>['statements'],
    end: End | undefined,
    options: CallOptions = {},
  ): Promise<readonly StatementOutcome<T>[]> {
    refuseKey(options, 'a transaction that stays open')
    checkOptions('an open transaction', options, STATEMENT_OPTIONS)
    return this.#requests(() => this.#interact<T>(statements, end, callOptionsOf(options)))
  }

  async #interact<T>(
    statements: OperationOf<'interact'>['statements'],
    end: End | undefined,
    options: CallOptions | undefined,
  ): Promise<readonly StatementOutcome<T>[]> {
    if (this.#isOver) throw over()
    const name = this.#name
    // Unless the answer says otherwise: it has ended, too, when there is none.
    this.#isOver = true
    const operation = {
      op: 'interact',
      database: this.#database,
      ...(name === undefined ? { immediate: this.#immediate } : { transaction: name }),
      statements,
      ...(end && { end }),
    } as const
    const { result } = await this.#caller.call<'interact'>(operation, options).catch((error: unknown) => {
      this.#isOver = !(isDbClusterError(error) && isStatementRefusal(error))
      if (end === 'commit' && this.#isOver) this.#isCommitted = undefined
      throw error
    })
    this.#name = result.transaction
    this.#isOver = result.transaction === undefined
    if (result.failure !== undefined) throw fromErrorBody(result.failure)
    this.#isCommitted = end === 'commit'
    return result.results.map((one) => toOutcome<T>(one))
  }
}

const over = (): DbClusterError =>
  new DbClusterError('TRANSACTION_NOT_FOUND', 'the transaction has ended', {
    hint: 'begin another one with database.begin()',
  })

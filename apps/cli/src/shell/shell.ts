import type { Client, Database, TableSchema } from '@dbcluster/client'
import { DbClusterError } from '@dbcluster/protocol'
import { transactionControl } from '@dbcluster/sql'
import type { Screen } from '../terminal/screen.js'
import { formatMs } from '../terminal/units.js'
import { writesSql } from './modes.js'
import { OpenTransaction } from './open-transaction.js'
import { type Outcome, perform, performTogether } from './perform.js'
import type { Results } from './results.js'
import { WaitingTransaction } from './waiting-transaction.js'
import type { WriteKeys } from './write-keys.js'

/** What a shell works with. */
export interface ShellInit {
  readonly client: Client
  readonly database: Database
  readonly keys: WriteKeys
  readonly results: Results
  /** Errors, progress, and what a person wants to know beside results. */
  readonly notes: Screen
  /** Whether a person types. Then each statement gets an answer, even if it returns no rows. */
  readonly interactive: boolean
  /** Whether a file ends at the first statement that fails. */
  readonly bail: boolean
}

/** A session with one database at a time: runs statements and prints what they return. */
export class Shell {
  readonly client: Client
  readonly keys: WriteKeys
  readonly results: Results
  readonly notes: Screen
  readonly interactive: boolean
  bail: boolean
  /** Whether each statement shows how long it took. */
  timer: boolean
  /** Whether `.quit` was given. */
  isOver = false
  #database: Database
  #transaction: OpenTransaction | WaitingTransaction | undefined
  #tables: Promise<readonly TableSchema[]> | undefined

  constructor({ client, database, keys, results, notes, interactive, bail }: ShellInit) {
    this.client = client
    this.keys = keys
    this.results = results
    this.notes = notes
    this.interactive = interactive
    this.bail = bail
    this.timer = interactive
    this.#database = database
  }

  get database(): Database {
    return this.#database
  }

  /** Whether the output mode must know which whole numbers are REALs. */
  get needsReals(): boolean {
    return writesSql(this.results.settings.mode)
  }

  /** Whether BEGIN was given, and neither COMMIT nor ROLLBACK since. */
  get isInTransaction(): boolean {
    return this.#transaction !== undefined
  }

  /** The statements of a script that wait for COMMIT; undefined outside of its transaction. */
  get waiting(): readonly string[] | undefined {
    return this.#transaction instanceof WaitingTransaction ? this.#transaction.statements : undefined
  }

  /** Keeps the open transaction, if there is one, from being committed. */
  spoilTransaction(): void {
    if (this.#transaction !== undefined) this.#transaction.isIncomplete = true
  }

  /** Goes on with another database. @throws DbClusterError `CONFLICT` within a transaction */
  use(database: Database): void {
    if (this.#transaction !== undefined) {
      throw new DbClusterError('CONFLICT', 'a transaction is open', { hint: 'COMMIT or ROLLBACK first' })
    }
    this.#database = database
    this.#tables = undefined
  }

  /** Tables and views with their columns, as they are after the last statement. */
  tables(): Promise<readonly TableSchema[]> {
    this.#tables ??= this.#database.schema().then(({ tables }) => tables)
    return this.#tables
  }

  /**
   * Runs one statement, or lets it wait for COMMIT.
   * @param isTyped whether a person typed it. A BEGIN that is typed opens a transaction on the node
   * @throws DbClusterError
   */
  async run(sql: string, signal: AbortSignal, isTyped: boolean): Promise<void> {
    const control = transactionControl(sql)
    if (control?.kind === 'begin') return this.#begin(isTyped)
    if (control !== undefined && !('name' in control))
      return control.kind === 'commit' ? this.#commit(signal) : this.#rollback()
    const transaction = this.#transaction
    if (transaction === undefined) return this.#show(async () => [await perform(this, sql, signal)])
    if (transaction instanceof OpenTransaction)
      return this.#show(async () => [await transaction.run({ sql, types: this.needsReals }, signal)])
    transaction.add(sql)
    const count = transaction.statements.length
    this.#answer(`${count} ${count === 1 ? 'statement waits' : 'statements wait'} for COMMIT`)
  }

  /** Rolls back a transaction that the input has left open, and says so. @returns whether no statement was lost by that */
  async close(): Promise<boolean> {
    const transaction = this.#transaction
    const isOpen = transaction instanceof OpenTransaction
    const count = isOpen ? transaction.count : (transaction?.statements.length ?? 0)
    if (isOpen) await transaction.rollback()
    if (count > 0)
      this.notes.write(
        `The transaction was not committed: none of its ${count} statements was ${isOpen ? 'applied' : 'run'}.\n`,
      )
    return count === 0
  }

  #begin(isTyped: boolean): void {
    if (this.#transaction !== undefined)
      throw new DbClusterError('CONFLICT', 'a transaction is open already', { hint: 'COMMIT or ROLLBACK first' })
    this.#transaction = isTyped ? new OpenTransaction(this.#database) : new WaitingTransaction()
    this.#answer(
      isTyped
        ? 'After its first statement, the node ends the transaction if you pause for 10 s, or for 2 s while others wait.'
        : 'The statements from here on wait. COMMIT runs them together and shows their results.',
    )
  }

  async #commit(signal: AbortSignal): Promise<void> {
    const transaction = this.#take()
    if (transaction.isIncomplete) {
      if (transaction instanceof OpenTransaction) await transaction.rollback()
      throw new DbClusterError('CONFLICT', 'nothing of the transaction was applied, because a part of it has failed', {
        hint: 'correct that part, and run the transaction again',
      })
    }
    if (transaction instanceof WaitingTransaction) {
      const { statements } = transaction
      if (statements.length > 0) await this.#show(() => performTogether(this, statements, signal))
      return
    }
    await this.#show(async () => {
      await transaction.commit(signal)
      return [{ rows: undefined, summary: 'committed' }]
    }).finally(() => {
      if (!transaction.isOver) this.#transaction = transaction
    })
  }

  async #rollback(): Promise<void> {
    const transaction = this.#take()
    if (transaction instanceof WaitingTransaction) return this.#answer('None of the statements was run.')
    await transaction.rollback()
    this.#answer('rolled back')
  }

  /** Leaves the transaction. @throws DbClusterError `CONFLICT` without one */
  #take(): OpenTransaction | WaitingTransaction {
    const transaction = this.#transaction
    if (transaction === undefined)
      throw new DbClusterError('CONFLICT', 'no transaction is open', { hint: 'BEGIN opens one' })
    this.#transaction = undefined
    return transaction
  }

  async #show(run: () => Promise<readonly Outcome[]>): Promise<void> {
    const startedAt = performance.now()
    try {
      const outcomes = await run()
      const time = this.timer ? ` (${formatMs(performance.now() - startedAt)})` : ''
      for (const [at, { rows, summary }] of outcomes.entries()) {
        if (rows !== undefined) this.results.printRows(rows)
        this.#answer(`${summary}${at === outcomes.length - 1 ? time : ''}`)
      }
    } finally {
      this.#tables = undefined
    }
  }

  #answer(text: string): void {
    if (this.interactive || this.timer) this.notes.write(`${text}\n`)
  }
}

import type { Client, Database, TableSchema } from '@dbcluster/client'
import { DbClusterError } from '@dbcluster/protocol'
import { transactionControl } from '@dbcluster/sql'
import { formatMs } from '../commands/units.js'
import { type Outcome, perform, performTogether } from './perform.js'
import type { Results, Screen } from './results.js'
import { WaitingTransaction } from './transaction.js'

/** What a shell works with. */
export interface ShellInit {
  readonly client: Client
  readonly database: Database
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
  readonly results: Results
  readonly notes: Screen
  readonly interactive: boolean
  bail: boolean
  /** Whether each statement shows how long it took. */
  timer: boolean
  /** Whether `.quit` was given. */
  isOver = false
  #database: Database
  #transaction: WaitingTransaction | undefined
  #tables: Promise<readonly TableSchema[]> | undefined

  constructor({ client, database, results, notes, interactive, bail }: ShellInit) {
    this.client = client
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

  /** Statements that wait for COMMIT; undefined outside of a transaction. */
  get waiting(): readonly string[] | undefined {
    return this.#transaction?.statements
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

  /** Runs one statement, or lets it wait for COMMIT. @throws DbClusterError */
  async run(sql: string, signal: AbortSignal): Promise<void> {
    const control = transactionControl(sql)
    if (control !== undefined && !('name' in control)) return this.#control(control.kind, signal)
    if (this.#transaction === undefined) return this.#show(async () => [await perform(this.#database, sql, signal)])
    this.#transaction.add(sql)
    const count = this.#transaction.statements.length
    this.#answer(`${count} ${count === 1 ? 'statement waits' : 'statements wait'} for COMMIT`)
  }

  async #control(control: 'begin' | 'commit' | 'rollback', signal: AbortSignal): Promise<void> {
    const transaction = this.#transaction
    if (control === 'begin') {
      if (transaction !== undefined) throw new DbClusterError('CONFLICT', 'a transaction is open already')
      this.#transaction = new WaitingTransaction()
      return this.#answer('The statements from here on wait. COMMIT runs them together and shows their results.')
    }
    if (transaction === undefined) {
      throw new DbClusterError('CONFLICT', 'no transaction is open', { hint: 'BEGIN opens one' })
    }
    this.#transaction = undefined
    const { statements } = transaction
    if (control === 'rollback') return this.#answer('None of the statements was run.')
    if (transaction.isIncomplete) {
      throw new DbClusterError('CONFLICT', 'nothing of the transaction was applied, because a part of it has failed', {
        hint: 'correct that part, and run the transaction again',
      })
    }
    if (statements.length > 0) await this.#show(() => performTogether(this.#database, statements, signal))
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

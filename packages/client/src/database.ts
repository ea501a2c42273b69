import type { MoveRequest, OperationName } from '@dbcluster/protocol/client'
import { checkDatabaseName } from '@dbcluster/protocol/client'
import type {
  DatabaseStatusResult,
  HistoryPage,
  JobStatus,
  MoveStatus,
  SchemaDiff,
  SettingsChange,
  SettingsResult,
  TableSchema,
  UsageResult,
} from '../generated/operations.js'
import type { Caller, CallOptions } from './caller.js'
import type { OptionNames } from './check-options.js'
import {
  type BranchOptions,
  type ExportOptions,
  type HistoryOptions,
  type PeekOptions,
  type PromoteOptions,
  QUERY_OPTIONS,
  type QueryOptions,
  TRANSACTION_OPTIONS,
  type TransactionOptions,
  type UsageOptions,
  WRITE_OPTIONS,
  type WriteOptions,
} from './database-options.js'
import { refuseKey } from './idempotency-key.js'
import { exportDatabase } from './jobs/export-database.js'
import { type BackupOptions, follow } from './jobs/run-job.js'
import { fieldsFrom } from './options.js'
import {
  type BatchOutcome,
  type ExecuteResult,
  type QueryResult,
  type Row,
  type StatementOutcome,
  toBatchOutcome,
  toObjects,
  toOutcome,
} from './results.js'
import { toNodeSettings } from './spelling.js'
import { type SqlFragment, type SqlInterpolation, sql as sqlTag } from './sql.js'
import type { SqlInputArgs } from './sql-values.js'
import { type StatementInput, toStatement, toStatements } from './statements.js'
import { type BeginOptions, Transaction } from './transaction.js'
import type { OperationOf } from './transport.js'
import { type Watch, type WatchOptions, watch } from './watch.js'

/** What the statements of a transaction did. */
export interface TransactionResult {
  readonly results: readonly StatementOutcome[]
  readonly replayed?: ExecuteResult['replayed']
  readonly meta: ExecuteResult['meta']
}

const WRITE =
  /^(?:\s|--[^\n]*(?:\n|$)|\/\*(?:[^*]|\*(?!\/))*\*\/)*(?:insert|replace|update|delete|create|drop|alter|reindex)\b/i

/**
 * One database of the app. Every method throws `DbClusterError` (look at `code`), and takes `signal` and `timeoutMs`
 * as its last argument (30 s by default, 60 s for a transaction or batch).
 */
export class Database {
  /** The name as the app knows it. */
  readonly name: string
  readonly #caller: Caller

  /** @internal use `client.database(name)` */
  constructor(name: string, caller: Caller) {
    this.name = name
    this.#caller = caller
  }

  /** Runs one statement that changes something. */
  async execute<T = Row>(
    statement: string | SqlFragment,
    args?: SqlInputArgs,
    options?: WriteOptions,
  ): Promise<ExecuteResult<T>> {
    const { result, meta } = await this.#call(
      { op: 'execute', statement: toStatement(statement, args), ...fieldsFrom('execute', options) },
      options,
      WRITE_OPTIONS,
    )
    return { meta, ...(result.replayed && { replayed: true }), ...toOutcome<T>(result) }
  }

  /** Runs one read. @typeParam T what a row looks like; not checked @throws DbClusterError `SQL_NOT_A_READ` */
  async query<T = Row>(
    statement: string | SqlFragment,
    args?: SqlInputArgs,
    options?: QueryOptions,
  ): Promise<QueryResult<T>> {
    const operation = { op: 'query', statement: toStatement(statement, args), ...fieldsFrom('query', options) } as const
    const { result, meta } = await this.#call(operation, options, QUERY_OPTIONS)
    return { rows: toObjects<T>(result), columns: result.columns, values: result.rows, meta }
  }

  /** Gives the result of a read, and again whenever it changes. It reconnects, and neither creates nor wakes the database. */
  watch<T = Row>(statement: string | SqlFragment, args?: SqlInputArgs, options?: WatchOptions): Watch<T> {
    return watch<T>(this.#caller, { database: this.name, statement: toStatement(statement, args) }, options)
  }

  /**
   * Runs a template and returns its rows: a write when it begins with INSERT, UPDATE, DELETE, REPLACE, CREATE, DROP or
   * ALTER, a read otherwise. Values are always bound. A write that begins with WITH goes through {@link execute}.
   */
  async sql<T = Row>(strings: TemplateStringsArray, ...values: readonly SqlInterpolation[]): Promise<readonly T[]> {
    const fragment = sqlTag(strings, ...values)
    return WRITE.test(fragment.sql)
      ? ((await this.execute<T>(fragment)).rows ?? [])
      : (await this.query<T>(fragment)).rows
  }

  /** Runs statements in order, each on its own. A statement that fails has an error as its result; the others run. */
  async batch(
    statements: readonly StatementInput[],
    options?: CallOptions,
  ): Promise<{ readonly results: readonly BatchOutcome[]; readonly meta: ExecuteResult['meta'] }> {
    refuseKey(options, 'a batch')
    const { result, meta } = await this.#call(
      { op: 'batch', statements: toStatements(statements) },
      options,
      WRITE_OPTIONS,
    )
    return { results: result.results.map(toBatchOutcome), meta }
  }

  /**
   * Begins a transaction that stays open until its `commit` or `rollback`. Other writes wait for it, up to 5 s. The nodes roll it back
   * after 10 s without a call, or 2 s if others wait.
   */
  begin(options?: BeginOptions): Transaction {
    refuseKey(options, 'a transaction that stays open')
    return new Transaction(this.#caller, this.name, options)
  }

  /**
   * Runs statements all or nothing, as one request. Or runs a function with a transaction that stays open: it is committed when the
   * function returns, and rolled back when it throws.
   * @throws DbClusterError `ASSERTION_FAILED`, or the error of the statement that failed (`statementIndex`)
   */
  transaction(statements: readonly StatementInput[], options?: TransactionOptions): Promise<TransactionResult>
  transaction<T>(work: (transaction: Transaction) => Promise<T>, options?: BeginOptions): Promise<T>
  async transaction<T>(
    given: readonly StatementInput[] | ((transaction: Transaction) => Promise<T>),
    options?: TransactionOptions & BeginOptions,
  ): Promise<TransactionResult | T> {
    return typeof given === 'function' ? this.#during(given, options) : this.#atOnce(given, options)
  }

  async #during<T>(work: (transaction: Transaction) => Promise<T>, options?: BeginOptions): Promise<T> {
    const transaction = this.begin(options)
    try {
      const result = await work(transaction)
      await transaction.commit()
      return result
    } catch (error) {
      await transaction.rollback().catch(() => undefined)
      throw error
    }
  }

  async #atOnce(statements: readonly StatementInput[], options?: TransactionOptions): Promise<TransactionResult> {
    const { result, meta } = await this.#call(
      { op: 'transaction', statements: toStatements(statements), ...fieldsFrom('transaction', options) },
      options,
      TRANSACTION_OPTIONS,
    )
    return { results: result.results.map((one) => toOutcome(one)), meta, ...(result.replayed && { replayed: true }) }
  }

  /** Creates a table from its `CREATE TABLE` or `CREATE VIRTUAL TABLE` text. */
  async createTable(schema: string, options?: CallOptions): Promise<ExecuteResult> {
    const { result, meta } = await this.#call({ op: 'createTable', schema }, options)
    return { meta, ...toOutcome(result) }
  }

  /** Drops a table. @throws DbClusterError `TABLE_NOT_FOUND` */
  async dropTable(table: string, options?: CallOptions): Promise<ExecuteResult> {
    const { result, meta } = await this.#call({ op: 'dropTable', table }, options)
    return { meta, ...toOutcome(result) }
  }

  /** Tables and views. */
  async schema(options: PeekOptions = {}): Promise<{ readonly tables: readonly TableSchema[] }> {
    return this.#caller.send(
      { op: 'schema', database: this.name },
      options.peek ? ({ ...options, peek: true } as PeekOptions) : options,
    )
  }

  /** How its schema differs from that of the database `from`, such as its source. It wakes neither. */
  async diff(from: string, options?: CallOptions): Promise<SchemaDiff> {
    return this.#caller.send({ op: 'diff', database: this.name, from: checkDatabaseName(from) }, options)
  }

  /** Where the replicas are, and the state of each. */
  async status(options?: CallOptions): Promise<DatabaseStatusResult> {
    return this.#caller.send({ op: 'status', database: this.name }, options)
  }

  /** Its size limit, its timeout, its protection and its labels. */
  async settings(options?: CallOptions): Promise<SettingsResult> {
    return this.#caller.send({ op: 'settings', database: this.name }, options)
  }

  /**
   * Changes the settings that are named; null unsets one. The change is in force when the call returns. Takes an `admin` key.
   * @returns all settings
   * @throws DbClusterError `INVALID_REQUEST` for an unknown setting, `INVALID_VALUE`
   */
  async changeSettings(change: SettingsChange, options?: CallOptions): Promise<SettingsResult> {
    // The result of another database's `settings` must not redirect the change.
    return this.#caller.sendAsIs({ ...toNodeSettings(change), op: 'changeSettings', database: this.name }, options)
  }

  /** What the nodes have counted for this database, and its top statements. */
  async usage(options: UsageOptions = {}): Promise<UsageResult> {
    return this.#caller.send({ op: 'usage', database: this.name }, options)
  }

  /**
   * Stops the processes of the database; its data stays on disk. The next query starts them again.
   * @throws DbClusterError `CONFLICT` while queries are in progress
   */
  async hibernate(options?: CallOptions): Promise<DatabaseStatusResult> {
    return this.#caller.send({ op: 'hibernate', database: this.name }, options)
  }

  /**
   * Begins to move one replica to another node. {@link status} shows the move until it is over. Takes an operator's credential.
   * @throws DbClusterError `FORBIDDEN`, `NODE_NOT_FOUND`, `CONFLICT` when the node takes no replica, or the database lacks one
   */
  async move(request: MoveRequest, options?: CallOptions): Promise<MoveStatus> {
    return this.#caller.sendAsIs({ database: this.name, ...request, op: 'moveReplica' }, options)
  }

  /** Starts the processes of a sleeping database, so that the next query need not wait for them. */
  async wake(options?: CallOptions): Promise<DatabaseStatusResult> {
    return this.#caller.send({ op: 'wake', database: this.name }, options)
  }

  /**
   * The database as a file, as it is at one moment: a SQLite database, SQL text, or one table as CSV.
   * @returns its content; `for await` reads it too, and `new Response(stream).blob()` keeps it in memory
   * @throws DbClusterError `DATABASE_NOT_FOUND`, `TABLE_NOT_FOUND`, `DISK_FULL`
   */
  export(options?: ExportOptions): Promise<ReadableStream<Uint8Array<ArrayBuffer>>> {
    return exportDatabase(this.#caller, this.name, options)
  }

  /**
   * A page of the writes of the database, the newest first; also of a deleted one. It wakes none. Takes an `admin` key.
   * @throws DbClusterError `BACKUPS_OFF`, `BACKUP_STORE_FAILED`
   */
  history(options?: HistoryOptions): Promise<HistoryPage> {
    return this.#caller.send({ op: 'history', database: this.name }, options)
  }

  /** Backs the database up, and deletes its earlier states in the store and on the nodes. The result has `purged`. Takes an `admin` key. */
  purgeHistory(options?: BackupOptions): Promise<JobStatus> {
    return follow(this.#caller, { op: 'purgeHistory', database: this.name }, options)
  }

  /**
   * Makes the database `name` from what this one holds now. A past moment takes an `admin` key. The result has the state that it `reached`.
   * @throws DbClusterError `CONFLICT` when the name has tables, `DATABASE_NOT_FOUND`, `HISTORY_GAP`
   */
  async branch(name: string, options: BranchOptions = {}): Promise<JobStatus> {
    return follow(this.#caller, { op: 'branch', database: this.name, as: checkDatabaseName(name) }, options)
  }

  /**
   * Replaces the database `target` with what this one holds now. The target keeps its limits and labels. Takes an `admin` key.
   * @throws DbClusterError `CONFLICT` without `force`, if the target may have writes that this database lacks;
   * `DATABASE_NOT_FOUND`, `DATABASE_PROTECTED`, `DATABASE_READ_ONLY`, `DATABASE_FULL`
   */
  async promote(target: string, options?: PromoteOptions): Promise<JobStatus> {
    return follow(this.#caller, { op: 'promote', database: this.name, as: checkDatabaseName(target) }, options)
  }

  #call<O extends OperationName>(
    operation: Omit<OperationOf<O>, 'database'> & { readonly op: O },
    options?: CallOptions,
    names?: OptionNames<CallOptions>,
  ) {
    return this.#caller.call<O>({ database: this.name, ...operation } as unknown as OperationOf<O>, options, names)
  }
}

import { CALL_OPTIONS, type CallOptions } from './caller.js'
import type { OptionNames } from './check-options.js'
import type { OpenExportOptions } from './jobs/open-export.js'
import type { BackupOptions } from './jobs/run-job.js'
import { type OptionsOf, optionNames } from './options.js'

/** Settings of `usage`. */
export interface UsageOptions extends CallOptions, OptionsOf<'usage'> {}

/** Settings of a read that may leave no trace. */
export interface PeekOptions extends CallOptions, OptionsOf<'schema'> {}

/** Settings of a read. */
export interface QueryOptions extends CallOptions, OptionsOf<'query'> {}

/** Settings of a write that is one request. */
export interface WriteOptions extends CallOptions, OptionsOf<'execute'> {
  /**
   * Writes with this key are applied once within a day. The client then repeats the write after a lost response, until `timeoutMs`.
   * `true` makes a key for this call. Give your own, of up to 256 characters, if the application repeats the call too.
   */
  readonly idempotencyKey?: string | boolean | undefined
}

/** Settings of a transaction that is one request. */
export interface TransactionOptions extends WriteOptions, OptionsOf<'transaction'> {}

/** Settings of an export. */
export interface ExportOptions extends OpenExportOptions, Pick<CallOptions, 'requestId'>, OptionsOf<'export'> {}

/** Selects writes from the history of a database. */
export interface HistoryOptions extends CallOptions, OptionsOf<'history'> {}

/** Settings of a branch. Without `at` and `before`, it has what the database holds now. */
export interface BranchOptions extends BackupOptions, OptionsOf<'branch'> {}

/** Settings of a promotion. */
export interface PromoteOptions extends BackupOptions, OptionsOf<'promote'> {}

// Statements are frequent, so the names of their options are collected only once.
export const QUERY_OPTIONS: OptionNames<QueryOptions> = optionNames('query', CALL_OPTIONS)
export const WRITE_OPTIONS: OptionNames<WriteOptions> = optionNames('execute', CALL_OPTIONS)
export const TRANSACTION_OPTIONS: OptionNames<TransactionOptions> = optionNames('transaction', CALL_OPTIONS)

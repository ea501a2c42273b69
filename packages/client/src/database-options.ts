import type { Consistency, ExportFormat, StatementSort } from '@dbcluster/protocol/client'
import { CALL_OPTIONS, type CallOptions } from './caller.js'
import type { OptionNames } from './check-options.js'
import { OPEN_EXPORT_OPTIONS, type OpenExportOptions } from './jobs/open-export.js'

/** Settings of `usage`. */
export interface UsageOptions extends CallOptions {
  /** Which statements are the top ones. @default 'own' */
  readonly sort?: StatementSort | undefined
}

/** Settings of a read that may leave no trace. */
export interface PeekOptions extends CallOptions {
  /**
   * Only look: the read creates no database, wakes none, keeps none awake, and does not count as usage.
   * @default false
   */
  readonly peek?: boolean
}

/** Settings of a read. */
export interface QueryOptions extends PeekOptions {
  /**
   * How fresh the rows must be. A read is never less fresh.
   * @default 'weak'
   */
  readonly consistency?: Consistency
}

/** Settings of an export. */
export interface ExportOptions extends OpenExportOptions, Pick<CallOptions, 'requestId'> {
  /** @default 'sqlite' */
  readonly format?: ExportFormat
  /** The table to write as CSV. */
  readonly table?: string
  /** CSV for a spreadsheet: a text such as `=1+1` or `007` gets an apostrophe before it, and stays a text. @default false */
  readonly spreadsheet?: boolean
}

/** Settings of a write that is one request. */
export interface WriteOptions extends CallOptions {
  /**
   * Writes with this key are applied once within an hour. The client then repeats the write after a lost response, until `timeoutMs`.
   * `true` makes a key for this call. Give your own, of up to 256 characters, if the application repeats the call too.
   */
  readonly idempotencyKey?: string | boolean | undefined
}

/** Settings of a transaction that is one request. */
export interface TransactionOptions extends WriteOptions {
  /** False: foreign keys are off, as the rebuild of a table needs it. No statement may then return rows. @default true */
  readonly foreignKeys?: boolean
}

// The names of the options above.
export const USAGE_OPTIONS: OptionNames<UsageOptions> = { ...CALL_OPTIONS, sort: '' }
export const PEEK_OPTIONS: OptionNames<PeekOptions> = { ...CALL_OPTIONS, peek: '' }
export const QUERY_OPTIONS: OptionNames<QueryOptions> = { ...PEEK_OPTIONS, consistency: '' }
export const WRITE_OPTIONS: OptionNames<WriteOptions> = { ...CALL_OPTIONS, idempotencyKey: '' }
export const TRANSACTION_OPTIONS: OptionNames<TransactionOptions> = { ...WRITE_OPTIONS, foreignKeys: '' }
export const EXPORT_OPTIONS: OptionNames<ExportOptions> = {
  ...OPEN_EXPORT_OPTIONS,
  requestId: '',
  format: '',
  table: '',
  spreadsheet: '',
}

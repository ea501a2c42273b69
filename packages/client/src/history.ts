import { checkDatabaseName, type HistoryPage } from '@dbcluster/protocol/client'
import { CALL_OPTIONS, type Caller, type CallOptions } from './caller.js'
import type { OptionNames } from './check-options.js'
import { BACKUP_OPTIONS, type BackupOptions } from './jobs/run-job.js'
import { EXPIRY_NAMES, MOMENT_OPTIONS, type MomentOptions, momentOf, timeOf } from './moment.js'
import type { OperationOf } from './transport.js'

/** Selects writes from the history of a database. */
export interface HistoryOptions extends CallOptions {
  readonly since?: Date | string | undefined
  readonly until?: Date | string | undefined
  /** A part of the statement as it is shown, in any case; at most 256 characters. */
  readonly match?: string | undefined
  /** Only writes that are known to have changed at least this many rows. */
  readonly minRows?: number | undefined
  /** Whether literals and arguments are shown. @default false */
  readonly values?: boolean | undefined
  /** A page ends with the position at which it has this many writes: from 1 to 1,000. @default 100 */
  readonly limit?: number | undefined
  /** `cursor` of the page before. */
  readonly cursor?: string | undefined
  /** Only writes after this position. */
  readonly after?: string | undefined
}

/** Settings of a branch. Without `at` and `before`, it has what the database holds now. */
export interface BranchOptions extends MomentOptions, BackupOptions {
  /** When the nodes delete the branch. @default never */
  readonly expiresAt?: Date | string | undefined
  /** Its labels from its first moment, beside `branch_of`. They take an `admin` key. */
  readonly labels?: Readonly<Record<string, string>> | undefined
}

const HISTORY_OPTIONS: OptionNames<HistoryOptions> = {
  ...CALL_OPTIONS,
  since: 'from',
  until: 'to',
  match: 'search',
  minRows: '',
  values: '',
  limit: '',
  cursor: '',
  after: 'follow',
}

/** The names of {@link BranchOptions}. */
export const BRANCH_OPTIONS: OptionNames<BranchOptions> = {
  ...MOMENT_OPTIONS,
  ...BACKUP_OPTIONS,
  expiresAt: EXPIRY_NAMES,
  labels: '',
}

/** Reads a page of a history. @throws DbClusterError `INVALID_REQUEST` */
export const readHistory = async (
  caller: Caller,
  database: string,
  options: HistoryOptions = {},
): Promise<HistoryPage> => {
  const { since, until, match, minRows, values, limit, cursor, after } = options
  const operation = {
    op: 'history',
    database,
    ...(since !== undefined && { sinceMs: timeOf(since) }),
    ...(until !== undefined && { untilMs: timeOf(until) }),
    ...(match !== undefined && { match }),
    ...(minRows !== undefined && { minRows }),
    ...(values && { values }),
    ...(limit !== undefined && { limit }),
    ...(cursor !== undefined && { cursor }),
    ...(after !== undefined && { after }),
  } as const
  return (await caller.call<'history'>(operation, options, HISTORY_OPTIONS)).result
}

/** The operation that makes a branch. @throws DbClusterError `INVALID_NAME`, `INVALID_REQUEST`, `INVALID_VALUE` */
export const branchOperation = (database: string, as: string, options: BranchOptions): OperationOf<'branch'> => ({
  op: 'branch',
  database,
  as: checkDatabaseName(as),
  ...momentOf(options),
  ...(options.expiresAt !== undefined && { expiresAtMs: timeOf(options.expiresAt) }),
  ...(options.labels && { labels: options.labels }),
})

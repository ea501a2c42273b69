import type { RowsResult, SqlArgument } from '@dbcluster/protocol'
import type { DatabaseFile, ResultLimits } from '../types.js'
import type { Captured, CaptureJob } from './capture/capture-pages.js'

/** The database that a view shows. */
export interface ViewSource {
  /** Absolute path of `db.sqlite`. */
  readonly path: string
  /** The file at that path. With a checksum, the view shows exactly that state of a sleeper, and verifies it. @default its last commit */
  readonly file?: DatabaseFile
  /** Whether the view enforces foreign keys. */
  readonly foreignKeys: boolean
  /** Takes the private pages that do not fit in memory, in files without a name. */
  readonly spillDirectory: string
}

/** One statement for a view. */
export interface ViewStep {
  readonly sql: string
  /** The values of the parameters that `named` lacks, in SQLite's order. @default none */
  readonly params?: readonly SqlArgument[]
  /** Values by the names of their parameters, with the prefix. @default none */
  readonly named?: Readonly<Record<string, SqlArgument>>
  /** Statements that run before it. Their failure is that of the step. @default none */
  readonly before?: readonly string[]
  /** The same, after it. @default none */
  readonly after?: readonly string[]
  /** Whether a failure undoes the whole step, even under `OR FAIL`. @default false */
  readonly isAtomic?: boolean
  /** Whether `lastInsertId` is 0 unless this statement sets it. @default false */
  readonly reportsOwnId?: boolean
  /** A query that gives the columns their names and types. @default `sql` */
  readonly writtenSql?: string | undefined
}

/** Statements that run one after the other. */
export interface ViewJob {
  readonly steps: readonly ViewStep[]
  /** Whether the steps after a failed one are left out. An estimate leaves none out. */
  readonly stopsAtFailure: boolean
  /** For the rows of all steps together. */
  readonly limits: ResultLimits
  readonly timeLimitMs: number
  /** Follows the steps, unless one has failed. */
  readonly capture?: CaptureJob
}

/** The rows of a step, and what SQLite counted after its statement. */
export interface ViewRows extends Required<RowsResult> {
  readonly changes: number
  readonly lastInsertId: number | bigint
}

/** What a step gave, or SQLite's message and extended result code. */
export type ViewOutcome = ViewRows | { readonly failure: string; readonly code: number }

/** What a {@link ViewJob} gave. */
export interface ViewResult {
  readonly outcomes: readonly ViewOutcome[]
  /** The milliseconds that each of them took. */
  readonly times: readonly number[]
  /** The `application_id` of the file at the view's moment. */
  readonly applicationId: number
  /** Whether a transaction is open now. Some failures end it. */
  readonly isInTransaction: boolean
  /** The view lacks something that a step needs, such as FTS4. The job shows what the rest costs, but its outcomes may be wrong. */
  readonly isEstimate: boolean
  readonly captured?: Captured
}

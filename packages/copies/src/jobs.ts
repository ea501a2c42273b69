import type { ContentHash, ImportReport, ImportSettings } from '@dbcluster/protocol'
import type { Engine } from '@dbcluster/sql'

/**
 * The file format of a copy. `sqlite` is a SQLite database file.
 * `sql` is SQL text, like the output of `sqlite3 FILE .dump`.
 * `csv` is one table in RFC 4180 format, with the column names in the first line.
 */
export type CopyFormat = 'sqlite' | 'sql' | 'csv'

/** The progress of `loadCopy`, for display. */
export interface LoadProgress {
  /** The current phase. `loading` reads the file, and `checking` verifies that replicas can store the file's content. */
  readonly phase: 'loading' | 'checking'
  /** How much of this phase is done, from 0 to 1. Set only for SQL text and CSV. */
  readonly progress?: number
}

/** What `loadCopy` has found in a file. */
export interface LoadedCopy extends ImportReport {
  readonly tables: number
  readonly rows: number
  /** The indexes that rqlited must rebuild, because its SQLite version may compute their entries differently. Absent if there are none. */
  readonly computedIndexes?: readonly string[]
  /** The size of dbcluster's internal tables, such as the idempotency key table. Set only if `countCopy` is called with `withHidden`. */
  readonly hiddenBytes?: number
}

/** The input of each kind of job. */
export interface Jobs {
  readonly copyDatabase: {
    readonly from: string
    readonly betweenRequests?: boolean
    readonly asImage?: boolean
    readonly frames?: number | undefined
  }
  readonly cleanCopy: { readonly copy: string }
  readonly amendCopy: { readonly copy: string; readonly statements: readonly string[] }
  readonly writeOut: {
    readonly copy: string
    readonly format: CopyFormat
    readonly table?: string | undefined
    readonly spreadsheet?: boolean
  }
  readonly loadCopy: {
    readonly from: string
    readonly settings?: ImportSettings
    /** The table of a CSV file, unless the settings name it. @default 'data' */
    readonly defaultTable?: string
    /** What all rqliteds of the network can do. @default what every supported rqlited can */
    readonly engine?: Engine | undefined
    /** The file was compressed as backups are. @default false */
    readonly mayBeBackup?: boolean
  }
  readonly checkCopy: { readonly file: string }
  readonly countCopy: { readonly file: string; readonly withHidden?: boolean | undefined }
  readonly hashContent: { readonly file: string; readonly isReplica?: boolean; readonly isImmutable?: boolean }
}

/** The value that each kind of job returns. A job may also create a file. */
export interface JobResults {
  readonly copyDatabase: undefined
  readonly cleanCopy: undefined
  readonly amendCopy: undefined
  readonly writeOut: { readonly bytes: number }
  readonly loadCopy: LoadedCopy
  readonly checkCopy: undefined
  readonly countCopy: LoadedCopy
  readonly hashContent: ContentHash
}

export type JobType = keyof Jobs

/** Whether jobs of this type create a file. Jobs of the other types only read, or change their copy in place. */
export const makesFile = (type: JobType): boolean =>
  !['amendCopy', 'checkCopy', 'countCopy', 'hashContent'].includes(type)

export type Job = { [Type in JobType]: { readonly type: Type } & Jobs[Type] }[JobType]

/** The paths and the progress callback of a job. */
export interface JobContext {
  /** A private folder for the job, empty at first. */
  readonly folder: string
  /** The path inside `folder` at which the job writes its output file, if it has one. */
  readonly result: string
  readonly onProgress: (progress: LoadProgress) => void
}

/** The request that the parent sends to the child process that runs a job. */
export interface JobRequest {
  readonly job: Job
  readonly folder: string
  readonly result: string
  /** The job's process exits when its memory has grown by more than this many bytes. Undefined means no limit. */
  readonly growthMaxBytes: number | undefined
}

/** The methods that the parent can call on a job's process. */
export interface JobMethods {
  /** Runs a job. The result is wrapped in an object, so that the parent can tell a job that returns `undefined` from a process that exited early. */
  run(request: JobRequest): { readonly value: JobResults[JobType] }
}

/** The methods that a job's process can call on its parent. */
export interface JobParentMethods {
  progress(progress: LoadProgress): void
}

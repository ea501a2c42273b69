import type { ErrorBody } from '../../errors.js'
import type { TransferStatus } from './transfer.js'

/** The operations that begin a job: work on one node that may outlast its request. */
export const JOB_KINDS = [
  'export',
  'import',
  'backup',
  'checkBackups',
  'restore',
  'branch',
  'promote',
  'purgeHistory',
  'erase',
] as const

/** See {@link JOB_KINDS}. */
export type JobKind = (typeof JOB_KINDS)[number]

/** A job that has `failed` has changed no database, unless its error is `OUTCOME_UNKNOWN`. */
export const JOB_STATES = ['running', 'done', 'failed'] as const

/** The id of a job: 128 random bits. */
export const JOB_ID_PATTERN = '^[0-9a-f]{32}$'

/** A job, as its node has stored it. */
export interface JobInfo {
  readonly job: string
  /** The request of a sign-up waits for its job, so `create` is none of {@link JOB_KINDS}. */
  readonly kind: JobKind | 'create'
  readonly app: string
  /** The database that it makes or works on, as the app knows it. */
  readonly database: string
  /** The database that a restore, a branch, a promotion or a sign-up reads. */
  readonly source?: string
  /** The generation that `database` had when the job began, or was to get next. Absent: 1. */
  readonly generation?: number
  /** A hash of its request, if the caller chose the id. It tells a retry from another request. */
  readonly digest?: string
  readonly state: (typeof JOB_STATES)[number]
  /** RFC 3339. */
  readonly started_at: string
  /** RFC 3339. Null while it runs. */
  readonly ended_at: string | null
  /** Its progress, and in the end its result. */
  readonly status: TransferStatus
  /** Why it failed. @listed code message hint */
  readonly error?: ErrorBody
}

/** The jobs that run, then those that have ended; the newest first. */
export interface JobList {
  readonly jobs: readonly JobInfo[]
  /** Peer ids of the nodes that did not answer. Their jobs are missing. */
  readonly unreachable: readonly string[]
}

/** Whether an error is the outcome of a job. Other errors say nothing about the job that a request was about. */
export const isJobFailure = ({ details }: { readonly details?: ErrorBody['details'] }): boolean =>
  details?.job !== undefined

/** Whether a job holds a slot, and can be cancelled: it runs, or the file of an export waits for its caller. */
export const isJobActive = ({ state, status }: JobInfo): boolean => state === 'running' || status.phase === 'ready'

/** A retry may begin a job on a second node. Only one of them can succeed, so the job has failed only if all have. */
export const decisiveJob = (sameId: readonly JobInfo[]): JobInfo | undefined =>
  sameId.find(({ state }) => state === 'done') ?? sameId.find(({ state }) => state === 'running') ?? sameId[0]

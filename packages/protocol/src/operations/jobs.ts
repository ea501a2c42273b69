import type { AppName, OnDatabase, RandomId } from './fields.js'
import type { JOB_STATES, JobList } from './results/jobs.js'
import type { TransferStatus } from './results/transfer.js'

/** The operations that follow and end jobs. */
export interface JobOperations {
  /**
   * Lists running and recent jobs; the full list needs the scope `admin`, but `read` is enough to look up one job.
   * Finished jobs are listed for one day. With `state=running`, the scope `write` gets the jobs that copy a database, with empty ids.
   */
  jobs: {
    traits: { scope: 'read'; repeatable: true; http: 'GET /v1/jobs' }
    input: JobFilter & {
      /** For operators, who otherwise get the jobs of all apps. @unlisted */
      app?: AppName
    }
    output: JobList
  }

  /** Shows the progress or result of a job. It responds when the caller can go on, or after a second. */
  transfer: {
    traits: { scope: 'read'; repeatable: true; http: 'GET /v1/transfers/{transfer}' }
    input: OnJob
    output: TransferStatus
  }

  /** Cancels a job if it is still running, and deletes the job's temporary file. */
  endTransfer: {
    traits: { scope: 'read'; repeatable: true; http: 'DELETE /v1/transfers/{transfer}' }
    input: OnJob
    output: { readonly ended: true }
  }
}

/** The input of every operation that begins a job. */
export interface JobInput extends OnDatabase {
  /** The same id gives the same job, so the request can be retried. @default the node chooses one @option none */
  readonly job?: RandomId
  /**
   * An earlier request with this id may have begun the job. While a node is silent, a failure is then `OUTCOME_UNKNOWN`.
   * @option none
   */
  readonly repeated?: boolean
  /** Set by a node that forwards the request: the `digest` of its job. @unlisted */
  readonly digest?: RandomId
}

/** The input of an operation on a job that has begun. */
export interface OnJob {
  /**
   * Names the job and its node.
   * @pattern '^[A-Za-z0-9]{4,80}-[0-9a-f]{32}$' @title 'the id that an export or import was answered with'
   */
  readonly transfer: string
}

/** Selects jobs. */
export interface JobFilter {
  readonly job?: RandomId
  readonly state?: (typeof JOB_STATES)[number]
  /** @default 100 @minimum 1 @maximum LIMITS.jobsListed */
  readonly limit?: number
}

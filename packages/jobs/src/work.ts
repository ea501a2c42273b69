import type { JobKind, Operation, TransferStatus } from '@dbcluster/protocol'

/** The progress of a job, or its result. */
export type Stage = Omit<TransferStatus, 'transfer' | 'job'>

/** A note that a job writes to disk just before it creates a database. After a restart, the node uses the note to determine the job's outcome. */
export interface Intent {
  /** The generation that the target database had before the job; 0 if no database ever had that name. */
  readonly generation: number
  readonly result: Stage
}

/** What a job's {@link Work} function receives from the job runner. */
export interface JobContext {
  readonly id: string
  /** The directory for the job's files. The runner removes it. That of a sign-up does not exist. */
  readonly directory: string
  /** Aborts when the job is cancelled, or the node stops. */
  readonly signal: AbortSignal
  /** Aborts only when the node stops. */
  readonly stopping: AbortSignal
  /** Sets the progress that the caller sees. If `stage` is a function, it is called for each status request. */
  report(stage: Stage | (() => Stage)): void
  /** Receives a file of at most `maxBytes` from the caller. @returns its path, once it is complete */
  receive(maxBytes: number): Promise<string>
  /** Stores on disk what the job is about to do, so that the node can determine the outcome after a restart. */
  intend(intent: Intent): Promise<void>
}

/** A function that does the work of a job. @returns the job's result, or the path of a file for the caller to download */
export type Work = (job: JobContext) => Promise<Stage | string>

/** Runs a job on this node. @throws DbClusterError `CONCURRENCY_LIMITED`, or the job's error if the job fails before the first response */
export type StartJob = (work: Work) => Promise<TransferStatus>

/** The operation that requests a job, together with the function that starts the job. */
export type JobOrder<K extends JobKind> = Extract<Operation, { readonly op: K }> & { readonly start: StartJob }

import {
  DbClusterError,
  decisiveJob,
  fromErrorBody,
  isDbClusterError,
  isJobFailure,
  type JobKind,
  mayChange,
  type OperationResults,
} from '@dbcluster/protocol/client'
import type { JobStatus } from '../../generated/operations.js'
import type { Caller, CallOptions } from '../caller.js'
import { checkOptions, type OptionNames } from '../check-options.js'
import { fieldsFrom, optionNames } from '../options.js'
import { randomId } from '../random-id.js'
import { toCamelCase } from '../spelling.js'
import type { OperationOf } from '../transport.js'
import type { AskNodes } from './ask-nodes.js'

/** The status of a job, as the nodes spell it. */
export type NodeJobStatus = OperationResults[JobKind]

/** Options to identify, watch or cancel a job. A job has no timeout. */
export interface JobOptions<Status = JobStatus> {
  /** The job's id: 32 random hex digits. A call with the id of an earlier job gets that job's outcome. @default a new one */
  readonly job?: string | undefined
  /** Called with the job's status about once a second. */
  readonly onProgress?: ((status: Status) => void) | undefined
  /** A signal that cancels the job. If the job can no longer be cancelled, it finishes and its result is returned as usual. */
  readonly signal?: AbortSignal | undefined
}

/** Settings of a backup, a restore, a branch, a promotion or a purge. */
export interface BackupOptions extends JobOptions, Pick<CallOptions, 'requestId'> {}

/** The keys of {@link JobOptions}, for `checkOptions`. Each value lists names that a caller might use by mistake for that option. */
export const JOB_OPTIONS: OptionNames<JobOptions> = {
  job: 'idempotencyKey',
  onProgress: '',
  signal: '',
}
const BACKUP_OPTIONS: OptionNames<BackupOptions> = { ...JOB_OPTIONS, requestId: '' }

/** Sends the file of a job. Calls `onLastPart` before it sends the last part. */
type SendFile = (transfer: string, onLastPart: () => void) => Promise<void>

/** Error codes for lost contact with a job. */
const LOST = ['NODE_UNREACHABLE', 'TIMEOUT', 'TRANSFER_NOT_FOUND', 'SHUTTING_DOWN']

/** Checks the options of an SDK method, adds them to the operation, and calls {@link runJob}. */
export const follow = async (
  caller: Caller,
  operation: OperationOf<JobKind>,
  options: BackupOptions = {},
): Promise<JobStatus> => {
  checkOptions(operation.op, options, optionNames(operation.op, BACKUP_OPTIONS))
  const { requestId, job, onProgress, signal } = options
  const whole = { ...operation, ...fieldsFrom(operation.op, options) }
  return toCamelCase(await runJob(caller.steps(requestId), whole, { job, onProgress: reportTo(onProgress), signal }))
}

/** Passes each status from the nodes to the `onProgress` of an SDK method. */
export const reportTo = (onProgress: JobOptions['onProgress']): JobOptions<NodeJobStatus>['onProgress'] =>
  onProgress && ((status) => onProgress(toCamelCase(status)))

/**
 * Begins a job, and waits until it is done. A call starts at most one job, even if responses are lost.
 * @throws DbClusterError when the job fails. A failed job has changed nothing, unless the code is `OUTCOME_UNKNOWN`
 */
export const runJob = async (
  ask: AskNodes,
  operation: OperationOf<JobKind>,
  { send, ...options }: JobOptions<NodeJobStatus> & { readonly send?: SendFile } = {},
): Promise<NodeJobStatus> => {
  const { signal, onProgress } = options
  let { job, status } = await beginJob(ask, operation, options)
  const { transfer } = status
  // Tells the node to end the job. An error from this request is ignored, because the node ends an abandoned job after a minute anyway.
  const end = (): Promise<unknown> => ask<'endTransfer'>({ op: 'endTransfer', transfer }).catch(() => undefined)
  let mayComplete = send === undefined ? mayChange(operation.op) : status.phase !== 'receiving'
  try {
    if (!mayComplete)
      await send?.(transfer, () => {
        mayComplete = true
      })
    while (status.phase !== 'done') {
      if (status.phase !== 'receiving') onProgress?.(status)
      status = await ask<'transfer'>({ op: 'transfer', transfer }, signal)
    }
    void end()
    return status
  } catch (error) {
    const ended = end()
    const { details } = error as DbClusterError
    // Wait until the node has received the cancellation, because the application may exit as soon as `runJob` rejects.
    if (signal?.aborted) await ended
    if (!mayComplete || isJobFailure({ details })) throw error
    await ended
    const last = await lookUp(ask, { job, transfer }, error)
    if (last?.phase === 'done') return last
    throw unknownOutcome(operation, job, error)
  }
}

/**
 * Starts a job. The job gets an id, so that a repeated request cannot start a second job.
 * `signal` is checked only before sending, because a job cannot be cancelled before the node's response. The node responds within a second.
 */
export const beginJob = async (
  ask: AskNodes,
  operation: OperationOf<JobKind>,
  { job: given = operation.job, signal }: Omit<JobOptions, 'onProgress'>,
): Promise<{ readonly job: string; readonly status: NodeJobStatus }> => {
  const job = given ?? randomId()
  try {
    const request = { ...operation, job, ...(given && { repeated: true }) } as OperationOf<JobKind>
    return { job, status: await ask<JobKind>(request, signal?.aborted ? signal : undefined) }
  } catch (error) {
    if (!isDbClusterError(error) || isJobFailure(error) || error.code !== 'OUTCOME_UNKNOWN') throw error
    const status = await lookUp(ask, { job }, error.cause)
    if (status === undefined) throw unknownOutcome(operation, job, error)
    return { job, status }
  }
}

/**
 * Asks the nodes for the status of a job, after a request about that job has failed. Returns undefined if the status cannot be determined.
 * @param last the error of the failed request
 * @throws DbClusterError when the job has failed
 */
const lookUp = async (
  ask: AskNodes,
  { job, transfer }: { readonly job: string; readonly transfer?: string },
  last: unknown,
): Promise<NodeJobStatus | undefined> => {
  const list = await ask<'jobs'>({ op: 'jobs', job }).catch(() => undefined)
  const known = decisiveJob(list?.jobs ?? [])
  // `runJob` cancels the job after a failed request. In that case `CANCELLED` would hide the real cause, so `last` is thrown instead.
  const isOwnEnd =
    known?.error?.code === 'CANCELLED' &&
    last instanceof Error &&
    (last as DbClusterError).code !== 'TRANSFER_NOT_FOUND'
  // Ignore the failure of another attempt at this job: our attempt may be running on an unreachable node. `transfer` identifies the attempt.
  if (known?.error !== undefined && list?.unreachable.length !== 0 && known.status.transfer !== transfer)
    return undefined
  if (known?.error !== undefined) throw isOwnEnd ? last : fromErrorBody(known.error)
  const isRefusal = isDbClusterError(last) && last.status < 499 && !LOST.includes(last.code)
  // The request was refused and no node knows the job, so the refusal is the final answer.
  if (known === undefined && list?.unreachable.length === 0 && isRefusal) throw last
  return known?.status
}

const unknownOutcome = ({ op }: OperationOf<JobKind>, job: string, cause: unknown): DbClusterError =>
  new DbClusterError('OUTCOME_UNKNOWN', `the outcome of this ${op} is not known: ${(cause as Error).message}`, {
    hint: `check the database before you repeat it; \`dbcluster jobs\` shows the job ${job}`,
    details: { job },
    cause,
  })

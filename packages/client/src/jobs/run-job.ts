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
import { withCamelCase } from '../spelling.js'
import type { OperationOf } from '../transport.js'
import type { AskNodes } from './ask-nodes.js'

/** Options to identify, watch or cancel a job. A job has no timeout. */
export interface JobOptions {
  /** 32 random hex digits. A call with the id of an earlier job gets that job's outcome. @default a new one */
  readonly job?: string | undefined
  /** Called about once a second. */
  readonly onProgress?: ((status: JobStatus) => void) | undefined
  /** Cancels the job. If it is too late for that, the call succeeds. */
  readonly signal?: AbortSignal | undefined
}

/** Settings of a backup, a restore, a branch, a promotion or a purge. */
export interface BackupOptions extends JobOptions, Pick<CallOptions, 'requestId'> {}

/** The names of {@link JobOptions}. */
export const JOB_OPTIONS: OptionNames<JobOptions> = {
  job: 'idempotencyKey',
  onProgress: '',
  signal: '',
}
/** The names of {@link BackupOptions}. */
const BACKUP_OPTIONS: OptionNames<BackupOptions> = { ...JOB_OPTIONS, requestId: '' }

/** Sends the file of a job. Calls `onLastPart` before it sends the last part. */
type SendFile = (transfer: string, onLastPart: () => void) => Promise<void>

/** A node before 0.4.0 does not mark the failures of jobs. These codes mean only that the client lost contact with the job. */
const LOST = ['NODE_UNREACHABLE', 'TIMEOUT', 'TRANSFER_NOT_FOUND', 'SHUTTING_DOWN']
/** These codes mean that a poll was refused. The job continues. */
const REFUSED = ['UNAUTHENTICATED', 'RATE_LIMITED', 'CONCURRENCY_LIMITED', 'OVERLOADED']

/** {@link runJob} for a method of the SDK. */
export const follow = async (
  caller: Caller,
  operation: OperationOf<JobKind>,
  options: BackupOptions = {},
): Promise<JobStatus> => {
  checkOptions(operation.op, options, optionNames(operation.op, BACKUP_OPTIONS))
  const { requestId, job, onProgress, signal } = options
  return runJob(
    caller.steps(requestId),
    { ...operation, ...fieldsFrom(operation.op, options) },
    { job, onProgress, signal },
  )
}

/**
 * Begins a job, and waits until it is done. A call starts at most one job, even if responses are lost.
 * @throws DbClusterError when the job fails. A failed job has changed nothing, unless the code is `OUTCOME_UNKNOWN`
 */
export const runJob = async (
  ask: AskNodes,
  operation: OperationOf<JobKind>,
  { send, ...options }: JobOptions & { readonly send?: SendFile } = {},
): Promise<JobStatus> => {
  checkOptions('runJob', options, JOB_OPTIONS)
  const { signal, onProgress } = options
  let status = await beginJob(ask, operation, options)
  const { transfer, job } = status
  // Without this request, the node ends the job a minute later.
  const end = (): Promise<unknown> => ask<'endTransfer'>({ op: 'endTransfer', transfer }).catch(() => undefined)
  let mayComplete = send === undefined ? mayChange(operation.op) : status.phase !== 'receiving'
  try {
    if (!mayComplete)
      await send?.(transfer, () => {
        mayComplete = true
      })
    while (status.phase !== 'done') {
      if (status.phase !== 'receiving') onProgress?.(withCamelCase(status))
      status = await ask<'transfer'>({ op: 'transfer', transfer }, signal)
    }
    void end()
    return withCamelCase(status)
  } catch (error) {
    const ended = end()
    const { code, details } = error as DbClusterError
    // A program may exit right after it has cancelled.
    if (signal?.aborted) await ended
    const isUnmarkedFailure = job === undefined && !LOST.includes(code) && !REFUSED.includes(code)
    if (!mayComplete || isJobFailure({ details }) || isUnmarkedFailure) throw error
    await ended
    const last = job === undefined ? undefined : await lookUp(ask, { job, transfer }, error)
    if (last?.phase === 'done') return withCamelCase(last)
    throw unknownOutcome(operation, job, error)
  }
}

/**
 * Sends the request for a job with an id, so that the transport can retry it. If an older server refuses the id, sends the request without it.
 * An abort waits for the response, which a node gives within a second: only the response names the node on which to end the job.
 */
export const beginJob = async (
  ask: AskNodes,
  operation: OperationOf<JobKind>,
  { job: given = operation.job, signal }: JobOptions,
): Promise<OperationResults[JobKind]> => {
  const job = given ?? randomId()
  try {
    return await ask<JobKind>(
      { ...operation, job, ...(given && { repeated: true }) },
      signal?.aborted ? signal : undefined,
    )
  } catch (error) {
    if (!isDbClusterError(error) || isJobFailure(error)) throw error
    const takesNoId = error.code === 'UPGRADE_REQUIRED' || error.message.includes('"job"')
    if (error.code !== 'OUTCOME_UNKNOWN') {
      if (takesNoId && given === undefined) return ask<JobKind>(operation)
      throw error
    }
    const status = await lookUp(ask, { job }, error.cause)
    if (status === undefined) throw unknownOutcome(operation, job, error)
    return status
  }
}

/**
 * The status of a job; undefined if the client cannot find it out.
 * @param last the error of the last request. If that was a refusal and no node has the job, this function throws it
 * @throws DbClusterError when the job has failed
 */
const lookUp = async (
  ask: AskNodes,
  { job, transfer }: { readonly job: string; readonly transfer?: string },
  last: unknown,
): Promise<OperationResults[JobKind] | undefined> => {
  const list = await ask<'jobs'>({ op: 'jobs', job }).catch(() => undefined)
  const known = decisiveJob(list?.jobs ?? [])
  // This client cancels a job after an error of its own. That error explains more than `CANCELLED`.
  const isOwnEnd =
    known?.error?.code === 'CANCELLED' &&
    last instanceof Error &&
    (last as DbClusterError).code !== 'TRANSFER_NOT_FOUND'
  // An unreachable node may still run the same job.
  if (known?.error !== undefined && list?.unreachable.length !== 0 && known.status.transfer !== transfer)
    return undefined
  if (known?.error !== undefined) throw isOwnEnd ? last : fromErrorBody(known.error)
  const isRefusal = isDbClusterError(last) && last.status < 499 && !LOST.includes(last.code)
  if (known === undefined && list?.unreachable.length === 0 && isRefusal) throw last
  return known?.status
}

const unknownOutcome = ({ op }: OperationOf<JobKind>, job: string | undefined, cause: unknown): DbClusterError =>
  new DbClusterError('OUTCOME_UNKNOWN', `the outcome of this ${op} is not known: ${(cause as Error).message}`, {
    hint: `check the database before you repeat it${job === undefined ? '' : `; \`dbcluster jobs\` shows the job ${job}`}`,
    details: job === undefined ? undefined : { job },
    cause,
  })

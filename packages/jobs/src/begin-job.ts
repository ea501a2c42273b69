import { createHash, randomBytes } from 'node:crypto'
import { aboutCall, listJobs } from '@dbcluster/admin'
import { authorize, checkLife } from '@dbcluster/auth'
import { holderOf } from '@dbcluster/base'
import { canonicalText } from '@dbcluster/metadata'
import {
  DbClusterError,
  decisiveJob,
  fromErrorBody,
  internalName,
  isJobFailure,
  type JobKind,
  type JobList,
  mayChange,
  OPERATIONS,
  type Operation,
  type TransferStatus,
  toDbClusterError,
  transferId,
} from '@dbcluster/protocol'
import type { RequestContext } from '@dbcluster/replica'
import { INSTALLED, isInstalled, seedOf } from './install/outcome.js'
import { untilKnown } from './install/until-known.js'
import { type JobComponents, KINDS, type Kind } from './kinds.js'
import { checkSameJob, type JobRunner, type JobSubject } from './runner.js'
import { jobNotFound } from './serve-job.js'
import type { StartJob } from './work.js'

type Components = JobComponents & { readonly jobs: JobRunner }
type JobOperation = Operation & { readonly op: JobKind }

/**
 * Begins the job that a request asks for. If any node already has a job with the requested id, returns the status of that job instead.
 * @throws DbClusterError if the request is refused, or if the job fails within its first second
 */
export const beginJob = async (
  node: Components,
  context: RequestContext,
  { repeated = false, digest: forwarded, ...operation }: JobOperation,
): Promise<TransferStatus> => {
  const { principal, hops } = context
  const { op: kind, database, job = randomBytes(16).toString('hex') } = operation
  const names = 'as' in operation ? { database: operation.as, source: database } : { database }
  const about: JobSubject = { job, kind, app: principal.app, ...names }
  authorize(principal, OPERATIONS[kind].scope, about.database)
  if (operation.job === undefined) return begin(node, context, { operation, subject: about })
  const digest = (hops > 0 && forwarded) || digestOf(operation)
  const subject = { digest, ...about }
  const lookUp = (): Promise<JobList> => listJobs(node, context, { op: 'jobs', app: subject.app, job })
  const list = await lookUp()
  // A retry (`repeated`) is "in doubt" if an earlier attempt of the same request may be running on an unreachable node.
  // A node forwards `repeated` only when in doubt (see `marked`). With `hops > 0`, the flag therefore needs no check for unreachable nodes.
  const isInDoubt = repeated && (kind === 'import' || mayChange(kind)) && (hops > 0 || list.unreachable.length > 0)
  const marked = { ...operation, digest, ...(isInDoubt && { repeated }) }
  const known = earlierAttempt(node, subject, list)
  if (known !== undefined) return known
  try {
    return await begin(node, context, { operation: marked, subject })
  } catch (error) {
    if (isJobFailure(toDbClusterError(error))) throw error
    // Look for the job again before throwing. An earlier attempt of this request may have begun the job meanwhile, and so caused this error.
    const earlier = earlierAttempt(node, subject, await lookUp())
    if (earlier === undefined) throw isInDoubt && hops === 0 ? inDoubt(subject, error) : error
    return earlier
  }
}

const begin = (
  node: Components,
  context: RequestContext,
  { operation, subject }: { readonly operation: JobOperation; readonly subject: JobSubject },
): Promise<TransferStatus> => {
  const holder = holderOf(context.principal)
  const startNow: StartJob = (work) => {
    // Do not start after the deadline, because the caller may already have looked the job up and concluded that it never began.
    context.deadline.check()
    const doubtful: typeof work = (job) => work(job).catch((error: unknown) => Promise.reject(inDoubt(subject, error)))
    const about = withGeneration(node, subject)
    checkLife(context.principal, (name) => node.coordinator.record(name))
    const caller = { ...aboutCall(context), part: holder.part }
    return node.jobs.start(about, caller, operation.repeated === true ? doubtful : work)
  }
  const startInTurn: StartJob = (work) => node.jobs.inTurn(holder, context.deadline, () => startNow(work))
  const startHere = operation.op === 'branch' ? startInTurn : startNow
  const mayCreate = ['import', 'restore', 'branch'].includes(operation.op)
  const start = mayCreate ? untilKnown(node, context, { database: subject.database, start: startHere }) : startHere
  const kind = KINDS[operation.op] as Kind<JobKind>
  return kind.begin(node, { ...context, request: { ...context.request, operation } }, { ...operation, start })
}

/** Adds the database's generation to `subject`. For a deleted database, adds the next generation, which a new database of that name would get. */
export const withGeneration = ({ coordinator }: Pick<Components, 'coordinator'>, subject: JobSubject): JobSubject => {
  const record = coordinator.record(internalName(subject.app, subject.database))
  const generation = record === undefined ? 1 : record.decree.generation + Number(record.deleted)
  return generation > 1 ? { generation, ...subject } : subject
}

/** The fields that may differ in a retry. */
const VARYING_FIELDS: ReadonlySet<string> = new Set(['expiresAtMs', 'bytes', 'wake'])

/** Hashes a request to recognise its retries. */
const digestOf = (operation: JobOperation): string => {
  const counts = ([field, value]: [string, unknown]): boolean =>
    !VARYING_FIELDS.has(field) && value !== undefined && !(field === 'replace' && value === false)
  const request = Object.fromEntries(Object.entries(operation).filter(counts))
  return createHash('sha256').update(canonicalText(request)).digest('hex').slice(0, 32)
}

/** Wraps the error of a retried request in `OUTCOME_UNKNOWN`. The retry has failed, but the first attempt may still succeed on an unreachable node. */
const inDoubt = ({ job }: JobSubject, cause: unknown): DbClusterError => {
  const { code, message } = toDbClusterError(cause)
  const why = code === 'INTERNAL' ? 'it was ended inside the node' : message
  return new DbClusterError('OUTCOME_UNKNOWN', `a silent node may run this job too, and it failed here: ${why}`, {
    hint: `\`dbcluster jobs show ${job}\` has the outcome when all nodes respond`,
    cause,
  })
}

/** The status of an existing job with this id. @throws DbClusterError `CONFLICT`, `TRANSFER_NOT_FOUND`, or the job's error if it has failed */
const earlierAttempt = (node: Components, subject: JobSubject, { jobs }: JobList): TransferStatus | undefined => {
  const { app, job, database } = subject
  const known = decisiveJob(jobs)
  if (known !== undefined) checkSameJob(known, subject)
  if (known?.kind === 'export' && known.status.phase === 'done') throw jobNotFound(known.status.transfer)
  if (known !== undefined && known.error === undefined) return known.status
  if (isInstalled(node.coordinator.record(internalName(app, database)), seedOf(subject)))
    return { transfer: transferId(node.network.peerId, job), job, ...INSTALLED }
  if (known?.error !== undefined) throw fromErrorBody(known.error)
  return undefined
}

import { randomBytes } from 'node:crypto'
import { authorize } from '@dbcluster/auth'
import {
  decisiveJob,
  fromErrorBody,
  internalName,
  isJobFailure,
  JOBS_LEVEL,
  type JobKind,
  OPERATIONS,
  type Operation,
  type TransferStatus,
  toDbClusterError,
  transferId,
} from '@dbcluster/protocol'
import { aboutCall } from '../admin/audit-trail.js'
import { listJobs } from '../admin/list-jobs.js'
import { INSTALLED, isInstalled, seedOf } from '../install/outcome.js'
import type { RequestContext } from '../routing/request-context.js'
import { type JobComponents, KINDS, type Kind } from './kinds.js'
import { checkSameJob, type JobRunner, type JobSubject } from './runner.js'
import type { StartJob } from './work.js'

type Components = JobComponents & { readonly jobs: JobRunner }

/**
 * Begins the job of a request. If its id is known on any node, the response is that job's.
 * @throws DbClusterError why the request is refused; why the job failed, if it did so within a second
 */
export const beginJob = async (
  node: Components,
  context: RequestContext,
  operation: Operation & { readonly op: JobKind },
): Promise<TransferStatus> => {
  const { principal, deadline, hops } = context
  const { op: kind, database, job = randomBytes(16).toString('hex') } = operation
  const names = 'as' in operation ? { database: operation.as, source: database } : { database }
  const subject: JobSubject = { job, kind, app: principal.app, ...names }
  authorize(principal, OPERATIONS[kind].scope, subject.database)
  const start: StartJob = (work) => {
    // A caller that has given up may have looked the job up, and found none.
    deadline.check()
    return node.jobs.start(subject, aboutCall(context), work)
  }
  const begin = (): Promise<TransferStatus> =>
    (KINDS[kind] as Kind<JobKind>).begin(node, context, { ...operation, start })
  if (operation.job === undefined) return begin()
  if (hops === 0) node.coordinator.requireLevel?.(JOBS_LEVEL, 'a job with an id')
  try {
    return (await earlierAttempt(node, context, subject)) ?? (await begin())
  } catch (error) {
    // An earlier attempt may have begun meanwhile, and be the reason for this refusal.
    const earlier = isJobFailure(toDbClusterError(error)) ? undefined : await earlierAttempt(node, context, subject)
    if (earlier === undefined) throw error
    return earlier
  }
}

/** The status of the job with this id, if there is one. @throws DbClusterError `CONFLICT`; why it failed */
const earlierAttempt = async (
  node: Components,
  context: RequestContext,
  subject: JobSubject,
): Promise<TransferStatus | undefined> => {
  const { app, job, database } = subject
  const known = decisiveJob((await listJobs(node, context, { op: 'jobs', app, job })).jobs)
  if (known !== undefined) checkSameJob(known, subject)
  if (known !== undefined && known.error === undefined) return known.status
  if (isInstalled(node.coordinator.record(internalName(app, database)), seedOf(subject)))
    return { transfer: transferId(node.network.peerId, job), job, ...INSTALLED }
  if (known?.error !== undefined) throw fromErrorBody(known.error)
  return undefined
}

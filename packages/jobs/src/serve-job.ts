import { type AdminComponents, isJobOf } from '@dbcluster/admin'
import {
  DbClusterError,
  isDbClusterError,
  jobOfTransfer,
  nodeOfTransfer,
  type Operation,
  type OperationResults,
} from '@dbcluster/protocol'
import { forward, type RequestContext } from '@dbcluster/replica'
import type { FilePart } from './files/part-file.js'
import { INSTALLED, isInstalled, seedOf } from './install/outcome.js'
import type { Job } from './job.js'
import { IDLE_MS, type JobRunner, STATUS_WAIT_MS } from './runner.js'

/** The operations on an existing job. In the API, the term for a job is "transfer". */
type OperationOnJob = Extract<Operation, { readonly transfer: string }>
type ResultOnJob = OperationResults[OperationOnJob['op']]
type Components = Pick<AdminComponents, 'coordinator' | 'network'> & { readonly jobs: JobRunner }

/**
 * Serves a request about an existing job. If the job is on another node, forwards the request there.
 * @throws DbClusterError `TRANSFER_NOT_FOUND`, or the job's error if the job has failed
 */
export const serveJob = async (
  node: Components,
  context: RequestContext,
  operation: OperationOnJob,
): Promise<ResultOnJob | { readonly part: FilePart }> => {
  const { coordinator, network, jobs } = node
  const peerId = nodeOfTransfer(operation.transfer)
  const isMember = coordinator.roster?.members.some((member) => member.peerId === peerId) !== false
  if (peerId !== network.peerId && isMember && context.hops === 0) return atItsNode(node, context, operation)
  const job = findJob(jobs, context, operation.transfer)
  const overLibp2p = context.from !== network.peerId
  switch (operation.op) {
    case 'transfer':
      return job.status(STATUS_WAIT_MS)
    case 'readPart':
      return { part: await job.part(operation.at, overLibp2p) }
    case 'writePart':
      await job.writePart(operation.at, operation.bytes, overLibp2p)
      return { received: true }
    case 'endTransfer':
      await job.cancel(new DbClusterError('CANCELLED', 'the job was cancelled'))
      job.isDismissed = true
      return { ended: true }
  }
}

/** Returns a job of this node. @throws DbClusterError `TRANSFER_NOT_FOUND` if the job or its file is gone, or if the principal may not access it */
const findJob = (jobs: JobRunner, { principal }: RequestContext, transfer: string): Job => {
  const job = jobs.get({ app: principal.app, job: jobOfTransfer(transfer) })
  const hasLostFile = job?.info.kind === 'export' && job.info.state === 'done' && !job.isActive
  if (job !== undefined && isJobOf(principal, job.info) && !job.isDismissed && !hasLostFile) return job
  throw jobNotFound(transfer)
}

/** The error for a job that has ended, or whose file is deleted. */
export const jobNotFound = (transfer: string): DbClusterError =>
  new DbClusterError('TRANSFER_NOT_FOUND', `there is no transfer ${transfer}`, {
    hint: `it was ended, or nothing was asked of it for ${IDLE_MS / 1_000} s. \`dbcluster jobs\` shows its outcome`,
  })

const atItsNode = async (
  { coordinator, network, jobs }: Components,
  context: RequestContext,
  { op, transfer }: OperationOnJob,
): Promise<ResultOnJob> => {
  try {
    const { result } = await forward(network, nodeOfTransfer(transfer), context, { readOnly: true })
    // Throttle only successful requests. Otherwise requests for unknown jobs could slow down the transfers of existing jobs.
    if (op === 'readPart' || op === 'writePart') await jobs.forwardThrottle.wait({ overLibp2p: true })
    return result as ResultOnJob
  } catch (error) {
    if (!isDbClusterError(error) || error.code !== 'NODE_UNREACHABLE') throw error
    const { app } = context.principal
    const job = jobOfTransfer(transfer)
    const seed = seedOf({ app, job })
    if (op === 'transfer' && coordinator.databases(`${app}_`).some((record) => isInstalled(record, seed)))
      return { transfer, job, ...INSTALLED }
    // Replace the default hint, which suggests a retry. The job is lost with its node, so the user must start a new job.
    throw new DbClusterError(error.code, `the node that works on the file cannot be reached: ${error.message}`, {
      hint: 'begin again; after an import, see first whether the database is there',
      cause: error,
    })
  }
}

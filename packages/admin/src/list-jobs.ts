import { authorize } from '@dbcluster/auth'
import { Deadline } from '@dbcluster/base'
import {
  compareText,
  type JobInfo,
  type JobList,
  type JobsOperation,
  LIMITS,
  type Principal,
} from '@dbcluster/protocol'
import { peerAnswers, type RequestContext } from '@dbcluster/replica'
import { firstGenerationOf } from './backups/own-past.js'
import type { AdminComponents } from './components.js'

/** Time limit for other nodes to list their jobs. */
const ANSWER_WITHIN_MS = 2_000

/** What a node needs to list jobs. */
export interface JobListComponents extends Pick<AdminComponents, 'coordinator' | 'network'> {
  /** The jobs of this node, oldest first. */
  readonly jobs: { all(): readonly JobInfo[]; running(): readonly JobInfo[] }
}

/**
 * Lists the jobs of all nodes. If another node forwarded the request, lists only the jobs of this node.
 * @throws DbClusterError `FORBIDDEN`
 */
export const listJobs = async (
  node: JobListComponents,
  context: RequestContext,
  operation: JobsOperation,
): Promise<JobList> => {
  const { coordinator, network, jobs } = node
  const { principal, hops } = context
  const { job, state, limit = LIMITS.jobsListedDefault } = operation
  if (job === undefined && state === 'running' && principal.scope === 'write' && principal.operator !== true)
    return listCopies(node, context, operation)
  // Listing needs the `admin` scope, because it reveals job ids. With a job's id, any user of the same database can cancel that job.
  if (job === undefined) authorize(principal, 'admin')
  const members = hops > 0 ? [] : (coordinator.roster?.members ?? [])
  const others = members.map(({ peerId }) => peerId).filter((peerId) => peerId !== network.peerId)
  const reached = network.connectedPeers().filter((peerId) => others.includes(peerId))
  const answers = await peerAnswers<JobList>(network, reached, context, { operation, timeoutMs: ANSWER_WITHIN_MS })
  const isWanted = (one: JobInfo): boolean =>
    one.job === (job ?? one.job) &&
    one.state === (state ?? one.state) &&
    (principal.operator === true ? one.app === (operation.app ?? one.app) : isJobOf(principal, one))
  const own = state === 'running' ? jobs.running() : jobs.all()
  const all = [...own.filter(isWanted).reverse(), ...[...answers.values()].flatMap((list) => list.jobs)]
  return { jobs: all.sort(inListOrder).slice(0, limit), unreachable: others.filter((peerId) => !answers.has(peerId)) }
}

/** The running jobs that copy a database, without their ids. A migration must wait for them, and needs only the scope `write`. */
const listCopies = async (
  node: JobListComponents,
  context: RequestContext,
  { limit = LIMITS.jobsListedDefault, ...operation }: JobsOperation,
): Promise<JobList> => {
  const { principal } = context
  const asAdmin = { ...context, principal: { ...principal, scope: 'admin' } } as const
  const { jobs, unreachable } = await listJobs(node, asAdmin, { ...operation, limit: LIMITS.jobsListed })
  const copies = jobs.flatMap(({ kind, app, database, source, state, started_at, status: { phase } }) => {
    if (source === undefined || principal.databases?.includes(source) === false) return []
    const status = { transfer: '', phase, bytes: null }
    return { job: '', kind, app, database, source, state, started_at, ended_at: null, status }
  })
  return { jobs: copies.slice(0, limit), unreachable }
}

/** Lists the app's running jobs on all nodes, for internal use. It sets its own deadline, because the caller's request may already have ended. */
export const runningJobsOfApp = async (
  node: JobListComponents,
  context: RequestContext,
): Promise<readonly JobInfo[]> => {
  const { app, subject } = context.principal
  const deadline = new Deadline(ANSWER_WITHIN_MS)
  const own = { ...context, principal: { app, subject, scope: 'admin' }, hops: 0, deadline } as const
  const listing = listJobs(node, own, { op: 'jobs', state: 'running', limit: LIMITS.jobsListed })
  return (await listing.finally(() => deadline.end())).jobs
}

/** Whether a principal may see a job and use its file. */
export const isJobOf = (principal: Principal, { app, database, generation = 1 }: JobInfo): boolean =>
  app === principal.app &&
  principal.databases?.includes(database) !== false &&
  generation >= (firstGenerationOf(principal, database) ?? 1)

const inListOrder = (a: JobInfo, b: JobInfo): number =>
  Number(b.state === 'running') - Number(a.state === 'running') || compareText(b.started_at, a.started_at)

/** Finds the replica that a job copies. Only an error within a job's first second moves its request to another node, so these checks come before it. */
import { setTimeout as pause } from 'node:timers/promises'
import type { AdminComponents, CopyComponents } from '@dbcluster/admin'
import { Deadline } from '@dbcluster/base'
import {
  type DatabaseRecord,
  DbClusterError,
  LIMITS,
  lifeOf,
  nodeOfTransfer,
  type Operation,
  type TransferStatus,
  toDbClusterError,
} from '@dbcluster/protocol'
import { atOneHolder, forward, mayCopy, type ReadLease, type RequestContext, sizeOf } from '@dbcluster/replica'
import type { JobContext, Stage } from './work.js'

/** A file up to this size is always verified before the job begins. That includes all files that `copySmallFile` takes. */
const VERIFIED_FIRST_MAX_BYTES = 64 * 1024 * 1024

/** How many times to look for an up-to-date replica (about 5 s). The search fails while the database falls asleep, wakes or elects a leader. */
export const ATTEMPTS_MAX = 50
/** The pause between two attempts. */
export const PAUSE_MS = 100
const ATTEMPTS_BEFORE_WAKE = 10
/** How often a job begins again after it has lost its replica. */
const RESTARTS_MAX = 5

interface Search {
  readonly record: DatabaseRecord
  /** Called once if the search takes long. */
  wake?(): Promise<unknown>
}

/** Like `atOneHolder`, but asks all nodes again for a while. @throws DbClusterError `DATABASE_UNAVAILABLE`; the error of `here` */
export const atSource = async <T>(
  node: Pick<AdminComponents, 'coordinator' | 'network'>,
  context: RequestContext,
  { record, wake }: Search,
  here: () => Promise<T>,
): Promise<T> => {
  const { deadline, hops } = context
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await atOneHolder(node.network, context, node.coordinator.database(record.name) ?? record, here)
    } catch (error) {
      const hasNoReplica = toDbClusterError(error).details?.replicas !== undefined
      if (!hasNoReplica || hops > 0 || attempt === ATTEMPTS_MAX || deadline.leftMs() < 2 * PAUSE_MS) throw error
      if (wake !== undefined && attempt === ATTEMPTS_BEFORE_WAKE) await deadline.wait(wake())
      await deadline.pause(PAUSE_MS)
    }
  }
}

type Components = CopyComponents & Pick<AdminComponents, 'network'>

/**
 * Does the work of a running job. If the replica here falls asleep, wakes or stops leading meanwhile, the work begins again.
 * If another node has the source by then, this job begins `operation` there, and follows it.
 * @throws DbClusterError `DATABASE_UNAVAILABLE`; the error of `here`, or of the other job
 */
export const whereverSourceIs = async (
  node: Components,
  context: RequestContext,
  { record, job, operation }: Search & { readonly job: JobContext; readonly operation: Operation },
  here: () => Promise<Stage>,
): Promise<Stage> => {
  for (let restarts = 0; ; restarts += 1) {
    try {
      return await here()
    } catch (error) {
      if (toDbClusterError(error).code !== 'NOT_REPLICA' || restarts === RESTARTS_MAX) throw error
      await pause(PAUSE_MS * 2 ** restarts, undefined, { signal: job.signal })
      // The name may have another owner by now.
      const present = node.coordinator.database(record.name)
      if (present === undefined || lifeOf(present) !== lifeOf(record)) throw error
    }
    const elsewhere = await asOwnRequest(context, operation, (own) =>
      atSource<TransferStatus | undefined>(node, own, { record }, () =>
        requireSource(node, own, record.name).then(() => undefined),
      ),
    )
    if (elsewhere !== undefined) return follow(node, context, { job, first: elsewhere })
  }
}

/** Runs `work` with a new deadline, because the request that began a job may be over. */
export const asOwnRequest = <T>(
  context: RequestContext,
  operation: Operation,
  work: (own: RequestContext) => Promise<T>,
): Promise<T> => {
  const deadline = new Deadline(LIMITS.queryTimeoutMs)
  const own = { ...context, request: { ...context.request, operation }, deadline, hops: 0 }
  return work(own).finally(() => deadline.end())
}

const follow = async (
  { network }: Components,
  context: RequestContext,
  { job, first }: { readonly job: JobContext; readonly first: TransferStatus },
): Promise<Stage> => {
  const { transfer } = first
  const ask = (op: 'transfer' | 'endTransfer') =>
    asOwnRequest(context, { op, transfer }, (own) =>
      forward(network, nodeOfTransfer(transfer), own, { readOnly: true }),
    )
  for (let status = first; ; status = (await ask('transfer')).result as TransferStatus) {
    const { transfer: _, job: __, ...stage } = status
    if (stage.phase === 'done') return stage
    job.report(stage)
    if (job.signal.aborted) await ask('endTransfer').finally(() => job.signal.throwIfAborted())
  }
}

/** @throws DbClusterError `NOT_REPLICA` unless the local replica is sound, and leads or sleeps */
export const requireSource = async (node: CopyComponents, context: RequestContext, name: string): Promise<void> => {
  // Verifying a follower would be in vain. A sleeper is verified first, because that may mend its file.
  const isAwake = node.databases.running(name) !== undefined
  if (isAwake) await requireComplete(node, context, name)
  await requireVerified(node, context, name)
  if (!isAwake) await requireComplete(node, context, name)
}

/** A large file gets half of the request's time, because the job verifies it again. @throws DbClusterError `NOT_REPLICA` */
export const requireVerified = async (node: CopyComponents, context: RequestContext, name: string): Promise<void> => {
  const isLarge = (await sizeOf(node.replicas.file(name))) > VERIFIED_FIRST_MAX_BYTES
  const limit = isLarge ? [pause(context.deadline.leftMs() / 2, true, { ref: false })] : []
  if (await Promise.race([mayCopy(node, name), ...limit])) return
  throw new DbClusterError('NOT_REPLICA', `the replica of ${name} on this node is missing, damaged or not ready`)
}

/** An estimate is enough to select the node, because the copy checks again. @throws DbClusterError `NOT_REPLICA` if the replica may lack a write */
export const requireComplete = async (node: CopyComponents, context: RequestContext, name: string): Promise<void> => {
  if (!(await isComplete(node, context, name))) throw neitherLeadsNorSleeps(name)
}

/** Finds a malformed page in a file that has had no checksum. @throws DbClusterError `NOT_REPLICA` */
export const requireSound = ({ databases }: CopyComponents, name: string, { file }: Pick<ReadLease, 'file'>): true => {
  if (!databases.files.isDamaged(file)) return true
  throw new DbClusterError('NOT_REPLICA', `the file of ${name} on this node is damaged`)
}

/** The error that passes a request from a follower to the next node. */
export const neitherLeadsNorSleeps = (name: string): DbClusterError =>
  new DbClusterError('NOT_REPLICA', `the replica of ${name} on this node neither leads nor sleeps`)

const isComplete = async (node: CopyComponents, { deadline }: RequestContext, name: string): Promise<boolean> => {
  const running = node.databases.running(name)
  if (running !== undefined) return (await running.viewNow(deadline))?.raft.isLeader === true
  if (node.coordinator.ownReplica(name).stopped === undefined) return false
  return (
    (await node.databases.get(name).whileAsleep('strong', async (lease) => requireSound(node, name, lease))) === true
  )
}

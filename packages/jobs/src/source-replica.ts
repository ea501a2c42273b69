/** Whether a job may copy the local replica. Only an error within a job's first second moves it to another node, so these checks come before it. */
import { setTimeout as pause } from 'node:timers/promises'
import type { CopyComponents } from '@dbcluster/admin'
import { DbClusterError } from '@dbcluster/protocol'
import { mayCopy, type ReadLease, type RequestContext, sizeOf } from '@dbcluster/replica'

/** A file up to this size is always verified before the job begins. That includes all files that `copySmallFile` takes. */
const VERIFIED_FIRST_MAX_BYTES = 64 * 1024 * 1024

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

import {
  DbClusterError,
  type InviteResult,
  isDbClusterError,
  type Operation,
  type OperationResults,
  type RecoveryResult,
} from '@dbcluster/protocol'
import { forward, type RequestContext } from '@dbcluster/replica'
import type { AdminComponents } from '../components.js'

/** Operations on nodes. They need the cluster key. */
type NodeOperation = Extract<Operation, { op: 'drainNode' | 'forgetNode' | 'recoverNetwork' }>

/**
 * Drains a node, removes one from the roster, or recovers a roster that has lost its majority.
 * @throws DbClusterError `CONFLICT`, `NODE_UNREACHABLE`, `OUTCOME_UNKNOWN`
 */
export const operateNode = async (
  { coordinator, network }: Pick<AdminComponents, 'coordinator' | 'network'>,
  context: RequestContext,
  operation: NodeOperation,
): Promise<unknown> => {
  if (operation.op === 'recoverNetwork') {
    const { details } = await coordinator.ask({ kind: 'recoverNetwork' })
    return { members: details.members }
  }
  const { peerId } = operation
  if (operation.op === 'forgetNode') {
    const { details } = await coordinator.ask({ kind: 'forget', peerId })
    return { peer_id: peerId, members: Number(details.members) }
  }
  if (peerId !== network.peerId) {
    const { result } = await forward(network, peerId, context, { readOnly: false }).catch((error: unknown) => {
      throw isDbClusterError(error) && error.code === 'NODE_UNREACHABLE' ? notUp(error) : error
    })
    return result
  }
  const { details } = await coordinator.ask({ kind: 'drain', on: operation.on })
  return { peer_id: peerId, draining: operation.on, databases: Number(details.databases) }
}

const notUp = (cause: DbClusterError): DbClusterError =>
  new DbClusterError('NODE_UNREACHABLE', 'this node does not answer, so it cannot be drained', {
    hint: 'other nodes replace its replicas by themselves. If it will not come back, `dbcluster node forget` removes it',
    cause,
  })

/** Registers an invitation that lets a machine join the network through this node. @throws DbClusterError `NOT_ADMITTED`, `CONFLICT`, `OVERLOADED` */
export const invite = async (
  { inviter }: Pick<AdminComponents, 'inviter'>,
  _context: RequestContext,
  { role, hash }: Extract<Operation, { op: 'invite' }>,
): Promise<InviteResult> => inviter.invite(role, hash)

type ReplicaOperation = Extract<Operation, { op: 'setReplication' | 'recover' }>

/** Changes the number of replicas of a database, or recovers a database that has lost a majority of its replicas. */
export const operateDatabase = async (
  { coordinator }: Pick<AdminComponents, 'coordinator' | 'network'>,
  name: string,
  operation: ReplicaOperation,
): Promise<OperationResults[ReplicaOperation['op']]> => {
  const { database } = operation
  if (operation.op === 'setReplication') {
    const { replicationFactor } = operation
    await coordinator.ask({ kind: 'setReplication', name, replicationFactor })
    return { database, replication_factor: replicationFactor }
  }
  const { confirm } = operation
  if (confirm !== undefined && confirm !== database) {
    throw new DbClusterError(
      'INVALID_REQUEST',
      `${JSON.stringify(confirm)} does not confirm the recovery of ${database}`,
      { hint: 'set confirm to the name of the database' },
    )
  }
  const { details } = await coordinator.ask({ kind: 'recover', name, confirmed: confirm !== undefined })
  return { database, ...(details as Omit<RecoveryResult, 'database'>) }
}

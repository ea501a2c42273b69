import type { ReplicaAssignment, ReplicaState } from '@dbcluster/protocol'
import type { CoreContext } from '../context.js'

/**
 * Publishes the state of a replica of this node, and its address if that differs from the decree. Earlier reports of voters
 * and recoveries stays known.
 */
export const report = (
  context: CoreContext,
  name: string,
  { assignment, ...state }: ReplicaState & { readonly assignment: ReplicaAssignment },
): void => {
  const record = context.table.database(name)
  if (record === undefined) return
  const before = record.replicas[context.self.peerId]?.value
  const same = before?.clusterId === state.clusterId ? before : undefined
  const { raftId, host, httpPort, raftPort } = assignment
  const isWhereDecreed = record.decree.replicas.some(
    (replica) => replica.raftId === raftId && replica.raftPort === raftPort && replica.host === host,
  )
  const isWell = state.status !== 'failed' && state.status !== 'lost'
  const recovery = Math.max(state.recovery ?? 0, same?.recovery ?? 0)
  const reported: ReplicaState = {
    ...(isWell && same?.voters !== undefined ? { voters: same.voters } : {}),
    ...state,
    ...(recovery === 0 ? {} : { recovery }),
    ...(isWhereDecreed ? {} : { address: { raftId, host, httpPort, raftPort } }),
  }
  context.share(context.table.putReplicaState(name, reported))
}

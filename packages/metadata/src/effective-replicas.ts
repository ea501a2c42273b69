import { compareText, type DatabaseRecord, type MoveStatus, type ReplicaAssignment } from '@dbcluster/protocol'

/** Where a database's replicas are: as Raft's membership has it, or as decreed while that never changed. */
export const effectiveReplicas = (record: DatabaseRecord): readonly ReplicaAssignment[] =>
  record.placement?.replicas ?? record.decree.replicas

/** How many replicas a database is to have: as an operator set it last, else as it was created. */
export const wantedReplicas = ({ placement, decree }: DatabaseRecord): number =>
  placement?.replicationFactor ?? decree.replicationFactor

/** The move in progress. If two nodes begin one at the same time, that of the lower peer id counts. */
export const pendingMove = (record: DatabaseRecord): MoveStatus | undefined => {
  const moves = effectiveReplicas(record).flatMap(({ peerId }) => {
    const { clusterId, status, move } = record.replicas[peerId]?.value ?? {}
    const isPending = move !== undefined && clusterId === record.decree.clusterId && status !== 'lost'
    return isPending ? { from: peerId, to: move.to } : []
  })
  return moves.sort((a, b) => compareText(a.from, b.from))[0]
}

import type { DatabaseRecord, ReplicaAssignment } from '@dbcluster/protocol'

/** Replicas that a database has, or had. A node's own report comes before the placement, which is a leader's copy. */
export const replicasKnown = (record: DatabaseRecord): readonly ReplicaAssignment[] => {
  const reported = Object.entries(record.replicas).flatMap(([peerId, { value }]) =>
    value.address === undefined ? [] : [{ peerId, ...value.address }],
  )
  return [...reported, ...(record.placement?.replicas ?? []), ...record.decree.replicas]
}

/** `host:port`, with the brackets that an IPv6 address needs. */
export const raftAddress = ({ host, raftPort }: { readonly host: string; readonly raftPort: number }): string =>
  host.includes(':') ? `[${host}]:${raftPort}` : `${host}:${raftPort}`

/**
 * Whether a replica of this database was at this Raft address before. A member that has been away knows the others by
 * their addresses: a newcomer there, whose log is empty, would give it its vote in the place of the one that is gone, and
 * what was committed meanwhile would be lost.
 */
export const wasAt = (
  record: DatabaseRecord,
  { host, raftPort }: Pick<ReplicaAssignment, 'host' | 'raftPort'>,
): boolean => replicasKnown(record).some((replica) => replica.host === host && replica.raftPort === raftPort)

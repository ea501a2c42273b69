import { formerSettingValues } from '@dbcluster/metadata'
import type { DatabaseRecord, SettingValues } from '@dbcluster/protocol'
import type { LocalReplica } from '../events.js'

/**
 * Why causally newer metadata says that a local replica is obsolete (design invariant I5); undefined if it does not say so.
 * A placement is a copy of Raft's committed configuration, and a Raft id is never used twice: a replica that was a voter, and
 * is none in a later placement, will never be one again. Of a newcomer that no placement has held yet the record says
 * nothing: it may join in this very moment.
 */
export const disownedBy = (record: DatabaseRecord, replica: LocalReplica): string | undefined => {
  const { decree, deleted, placement } = record
  if (decree.generation < replica.generation) return undefined
  if (deleted) return 'deleted'
  if (decree.clusterId !== replica.clusterId) return 'another cluster of this name was chosen'
  if (placement === undefined || replica.role !== undefined) return undefined
  // An operator has recovered the database from this replica since.
  if ((placement.recovery ?? 0) < (replica.recovery ?? 0)) return undefined
  if (placement.replicas.some(({ raftId }) => raftId === replica.assignment.raftId)) return undefined
  return 'it is no member of its cluster any more'
}

/** Why a replica is lost that holds other rows than its cluster: some of them may have been acknowledged. */
export const DIFFERS = 'it differs from the majority of the replicas'

/**
 * What its directory is good for once it is removed. `ended`: its database was deleted or replaced, and may be wanted back with its `settings`.
 * `replaced`: only the replica ends, and a majority of its cluster holds all that it held. Neither: that is unknown.
 */
export const fateOf = (
  record: DatabaseRecord | undefined,
  { generation, clusterId, spawned, lost, recovery = 0 }: LocalReplica,
): { readonly ended?: number; readonly settings?: SettingValues | undefined; readonly replaced?: true } => {
  if (record === undefined || record.decree.generation < generation) return {}
  const { decree, deleted, established, placement } = record
  const isSame = established && decree.clusterId === clusterId
  if ((isSame && deleted) || decree.generation > generation)
    return { ended: generation, settings: formerSettingValues(record, generation) }
  // After an operator's recovery an old copy may be the only one with some writes.
  const isKnown = spawned && lost !== DIFFERS && (placement?.recovery ?? 0) === recovery
  return isSame && isKnown ? { replaced: true } : {}
}

import { formerSettingValues } from '@dbcluster/metadata'
import type { DatabaseRecord, SettingValues } from '@dbcluster/protocol'
import type { LocalReplica } from '../events.js'

/**
 * Why newer metadata marks a local replica as obsolete (invariant I5); undefined if it does not. A placement is a copy of Raft's
 * committed configuration, and Raft ids are never reused. So a former voter that is missing from a later placement never returns.
 * A newcomer is not obsolete just because the placement lacks it: it may be joining right now.
 */
export const disownedBy = (record: DatabaseRecord, replica: LocalReplica): string | undefined => {
  const { decree, deleted, placement } = record
  if (decree.generation < replica.generation) return undefined
  if (deleted) return 'deleted'
  if (decree.clusterId !== replica.clusterId) return 'another cluster of this name was chosen'
  if (placement === undefined || replica.role !== undefined) return undefined
  // The placement is outdated: an operator has since recovered the database from this replica.
  if ((placement.recovery ?? 0) < (replica.recovery ?? 0)) return undefined
  if (placement.replicas.some(({ raftId }) => raftId === replica.assignment.raftId)) return undefined
  return 'it is no member of its cluster any more'
}

/** The reason for a replica whose rows differ from the majority. It may be the only one with some acknowledged writes. */
export const DIFFERS = 'it differs from the majority of the replicas'

/** The reason for a damaged replica begins with this. Its rows may differ too. */
export const DAMAGED = 'it is damaged'

interface Fate {
  readonly ended?: number
  readonly settings?: SettingValues | undefined
  /** A later database of the name has overwritten the settings. */
  readonly lostSettings?: true
  readonly replaced?: true
}

/**
 * Classifies a removed replica for the quarantine. The result is empty if neither case is certain.
 * - `ended`: the database was deleted or replaced. A user may want it back, with its `settings`.
 * - `replaced`: only this replica was removed, and a majority of the cluster has all its data.
 */
export const fateOf = (
  record: DatabaseRecord | undefined,
  { generation, clusterId, spawned, role, lost, recovery = 0 }: LocalReplica,
): Fate => {
  // A copy that never became a member may be half made, so no backup may come from it.
  if (role === 'copy') return { replaced: true }
  if (record === undefined || record.decree.generation < generation) return {}
  const { decree, deleted, established, placement } = record
  const isSame = established && decree.clusterId === clusterId
  if ((isSame && deleted) || decree.generation > generation) {
    const isLost = (record.settings?.origin ?? 0) > generation
    return {
      ended: generation,
      settings: formerSettingValues(record, generation),
      ...(isLost && { lostSettings: true }),
    }
  }
  // After an operator's recovery an old copy may be the only one with some writes.
  const isKnown = spawned && lost !== DIFFERS && !lost?.startsWith(DAMAGED) && (placement?.recovery ?? 0) === recovery
  return isSame && isKnown ? { replaced: true } : {}
}

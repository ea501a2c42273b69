import type { DatabaseRecord } from '@dbcluster/protocol'
import type { Remnant } from '@dbcluster/rqlite'

interface Knowledge {
  readonly record: DatabaseRecord | undefined
  readonly successor: DatabaseRecord | undefined
  readonly peerId: string
}

/** Whether an erasure requires deleting this replica directory. False if it belongs to a newer database with the same name (invariant I5). */
export const isErased = (
  { name, clusterId, generation }: Remnant,
  { record, successor, peerId }: Knowledge,
): boolean => {
  if (record?.erasure === undefined) return false
  const { generation: erased, pending } = record.erasure
  if (record.decree.clusterId === clusterId && record.decree.generation > erased) return false
  if (successor?.decree.clusterId === clusterId && (successor?.decree.replaces ?? 0) > erased) return false
  // A directory with another name than the record is `NAME.next`: a leftover from a failed replacement of the database.
  // Its generation is newer, but it may hold rows that must be erased. Delete it if this node has not finished the erasure.
  if (name !== record.name) return pending.includes(peerId)
  if (generation !== undefined) return generation <= erased
  // The directory's generation is unknown (for example, after a move or a replacement). It may therefore hold rows that must be erased.
  // Delete it in two cases: this node has not finished the erasure, or no newer database has reused the name.
  return pending.includes(peerId) || record.decree.generation === erased
}

import { databasesOfKey, type KeyRecord } from '@dbcluster/protocol'
import type { NetworkContent } from './network-record.js'

type StoredKey = NetworkContent['keys'][number]

/** Revokes a key, or with `without` takes one database out of its list. */
export interface KeyChange {
  readonly id: string
  readonly without?: string
}

/**
 * The changes that take from a node's keys what a stored record has taken from them. Disks that are set back bring those rights back.
 * @param hasEnded whether a key opens nothing on this node
 */
export const changesOfReturnedKeys = (
  stored: readonly StoredKey[],
  known: { readonly keys: readonly KeyRecord[]; hasEnded(key: KeyRecord): boolean },
): readonly KeyChange[] => {
  const byId = new Map(known.keys.map((key) => [key.id, key]))
  return stored.flatMap((key): readonly KeyChange[] => {
    const [{ id }, own] = [key, byId.get(key.id)]
    if (own !== undefined && known.hasEnded(own)) return []
    if (own !== undefined && hasTakenRecord(key, own)) return [{ id }]
    // A key of the configuration has no grant, and no record until it loses a right.
    if (key.grant?.hash !== own?.grant?.hash) return []
    if (key.revoked) return [{ id }]
    const lost =
      own?.grant === undefined
        ? key.without?.filter((database) => own?.without?.includes(database) !== true)
        : databasesOfKey(own.grant, own)?.filter((database) => key.grant?.databases?.includes(database) === false)
    return (lost ?? []).map((without) => ({ id, without }))
  })
}

/** Only a key that has ended gives its record to a later one. The time spares a key that was made after the set-back. */
const hasTakenRecord = ({ grant: later }: StoredKey, { grant: own }: KeyRecord): boolean =>
  later?.reuse !== undefined &&
  own !== undefined &&
  later.reuse.round > (own.reuse?.round ?? 0) &&
  later.createdAtMs >= own.createdAtMs

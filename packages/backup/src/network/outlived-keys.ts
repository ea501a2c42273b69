import { internalName } from '@dbcluster/protocol'
import type { BackupCatalog } from '../catalog/backup-catalog.js'
import { groupsOf } from '../catalog/copy-order.js'
import type { Backup } from '../catalog/listing.js'
import type { NetworkContent } from './network-record.js'

type Keys = NetworkContent['keys']

interface Stored {
  readonly catalog: BackupCatalog
  /** The records of the network. */
  readonly records: readonly { readonly takenAtMs: number; readonly content: NetworkContent }[]
  readonly signal: AbortSignal
}

/**
 * Revokes each key that ends with its database, unless the last backup of that name is known to be of the key's life. The records may be
 * older than the backups, and the name may have another owner by then.
 * @throws DbClusterError `BACKUP_STORE_FAILED`
 */
export const withoutOutlived = async (keys: Keys, { catalog, records, signal }: Stored): Promise<Keys> => {
  const names = new Set(keys.flatMap((key) => nameOf(key) ?? []))
  const groups = groupsOf(await catalog.list([...names], signal), ({ database }) => database)
  const lasts = new Map(groups.map((backups) => [backups[0].database, firstOfLastGeneration(backups)]))
  // A record that knows the generation has revoked the keys of all earlier lives.
  const isKnown = ({ database, generation, takenAtMs }: Backup): boolean =>
    records.some(({ content: { replaced }, ...record }) =>
      replaced === undefined ? record.takenAtMs > takenAtMs : (replaced[database] ?? 0) >= generation,
    )
  return keys.map((key) => {
    const [last, life = 0] = [lasts.get(nameOf(key) ?? ''), key.grant?.life]
    const isOwn = last === undefined || last.generation === life || (last.generation > life && isKnown(last))
    return isOwn ? key : { ...key, revoked: true }
  })
}

/** The database with which a valid key ends. */
const nameOf = ({ grant, revoked }: Keys[number]): string | undefined => {
  const database = grant?.databases?.[0]
  return revoked || grant?.life === undefined || database === undefined ? undefined : internalName(grant.app, database)
}

/** @param backups of one database, by their times */
const firstOfLastGeneration = (backups: readonly Backup[]): Backup =>
  backups.reduce((last, one) => (one.generation > last.generation ? one : last))

import { internalName } from '@dbcluster/protocol'
import type { BackupCatalog } from '../catalog/backup-catalog.js'
import type { BackupRecord } from '../catalog/backup-record.js'
import { byGeneration, groupsOf, standingOf } from '../catalog/copy-order.js'
import type { Backup } from '../catalog/listing.js'
import { runAhead } from '../store/fetch-ahead.js'
import { unlessDamaged } from '../store/store-errors.js'
import { replacedGeneration } from '../upgrader.js'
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
 * older than the backups, and the name may have another owner by then. After a set-back of the disks, that owner may have the same
 * generation, so ids decide where the key and the backup have one.
 * @throws DbClusterError `BACKUP_STORE_FAILED`
 */
export const withoutOutlived = async (keys: Keys, { catalog, records, signal }: Stored): Promise<Keys> => {
  const names = new Set(keys.flatMap((key) => databaseOfKey(key) ?? []))
  const groups = groupsOf(await catalog.list([...names], signal), ({ database }) => database)
  const lasts = new Map(groups.map((backups) => [backups[0].database, lastGenerationOf(backups)]))
  const abouts = new Map<string, BackupRecord>()
  const withIds = new Set(keys.flatMap((key) => (key.grant?.lifeId && databaseOfKey(key)) ?? []))
  await runAhead(withIds, async (name) => {
    for (const backup of lasts.get(name)?.toReversed() ?? []) {
      const about = await unlessDamaged(catalog.read(backup, signal))
      if (about !== undefined) return void abouts.set(name, about)
    }
  })
  // A record that knows the generation has revoked the keys of all earlier lives.
  const isKnown = (backup: Backup): boolean =>
    records.some((record) => replacedGeneration(record, backup) >= backup.generation)
  return keys.map((key) => {
    const [name, { life = 0, lifeId }] = [databaseOfKey(key) ?? '', key.grant ?? {}]
    const [last, about] = [lasts.get(name)?.[0], abouts.get(name)]
    if (last === undefined) return key
    const storedId = last.generation === life ? about?.cluster_id : about?.life_id
    const isOwn =
      lifeId !== undefined && storedId !== undefined
        ? lifeId === storedId
        : last.generation === life || (last.generation > life && isKnown(last))
    return isOwn ? key : { ...key, revoked: true }
  })
}

/** The database with which a valid key ends. */
export const databaseOfKey = ({ grant, revoked }: Keys[number]): string | undefined => {
  const database = grant?.databases?.[0]
  return revoked || grant?.life === undefined || database === undefined ? undefined : internalName(grant.app, database)
}

/** The backups of the generation that a restore takes. @param backups of one database, by their times */
const lastGenerationOf = (backups: readonly Backup[]): readonly Backup[] =>
  (byGeneration(backups.map((backup) => ({ ...standingOf(backup), backup }))).at(-1) ?? []).map(({ backup }) => backup)

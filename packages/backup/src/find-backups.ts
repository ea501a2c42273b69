import type { BackupInfo } from '@dbcluster/protocol'
import type { BackupCatalog } from './catalog/backup-catalog.js'
import { backupsInOrder, comparePositions, groupsOf } from './catalog/copy-order.js'
import type { Backup, Listing } from './catalog/listing.js'
import { isPurged, lastPurgeOf } from './catalog/purge-mark.js'
import type { SetBacks } from './catalog/set-backs.js'
import { unlessDamaged } from './store/store-errors.js'
import { upgradeBackup } from './upgrader.js'

interface Comparing {
  readonly catalog: BackupCatalog
  readonly setBacks: SetBacks
}

/**
 * Complete backups of one database or of all; those of each database with the oldest state first. If this network has no backup of a
 * database with a table, the backups that other networks made of it come first: this network may replace one of those.
 */
export const findBackups = async (
  catalog: BackupCatalog,
  database: string | undefined,
  signal: AbortSignal,
): Promise<readonly Backup[]> => {
  const own = await ordered(catalog, await catalog.list(database, signal), signal)
  const known = new Set(own.filter(({ note }) => note?.isEmpty !== true).map((backup) => backup.database))
  if (database !== undefined && known.has(database)) return own
  const others = (await catalog.listAll(signal, database)).filter(
    (one) => one.network !== catalog.network && !known.has(one.database),
  )
  return [...(await ordered(catalog, others, signal)), ...own]
}

/** The copies in quarantine that no purge has covered, with their positions as the store counts them. */
export const unpurgedCopies = async (
  { catalog, setBacks }: Comparing,
  { database, copies }: { readonly database: string; readonly copies: readonly BackupInfo[] },
  signal: AbortSignal,
): Promise<readonly BackupInfo[]> => {
  const listing = await catalog.listing(database, signal)
  await reviewLast({ catalog, setBacks }, { database, copies, listing }, signal)
  const mark = lastPurgeOf(listing.purges)
  const placed = copies.map((copy) => {
    const { generation, position } = copy
    const stored = position && catalog.setBackMarks.storedPosition({ database, generation }, position)
    return stored?.recovery === position?.recovery ? copy : { ...copy, ...(stored && { position: stored }) }
  })
  return placed.filter((copy) => !isPurged({ ...copy, takenAtMs: Date.parse(copy.taken_at) }, mark))
}

/** A restore can follow a deletion before any node has compared the replicas with the store. */
const reviewLast = async (
  { catalog, setBacks }: Comparing,
  found: { readonly database: string; readonly copies: readonly BackupInfo[]; readonly listing: Listing },
  signal: AbortSignal,
): Promise<void> => {
  const { database, copies, listing } = found
  const generation = Math.max(...copies.map((copy) => copy.generation))
  const positions = copies.flatMap((copy) => (copy.generation === generation && copy.position) || [])
  const best = positions.sort(comparePositions).at(-1)
  if (best === undefined) return
  const own = catalog.setBackMarks.storedPosition({ database, generation }, best)
  const isAhead = (one: Backup): boolean =>
    one.generation === generation && comparePositions(one.note?.position ?? own, own) > 0
  const clusterId = (await catalog.lastOwn(listing.backups.filter(isAhead), signal))?.record?.cluster_id
  if (clusterId === undefined) return
  const log = { database, generation, clusterId, recovery: own.recovery }
  await setBacks.reviewEnded(log, { listing, applied: own.index }, signal)
}

/** Generations of different networks cannot be compared. The network with the latest backup comes last. */
const ordered = async (catalog: BackupCatalog, byTime: readonly Backup[], signal: AbortSignal): Promise<Backup[]> => {
  const backups = groupsOf(byTime.toReversed(), ({ network, database }) => `${network} ${database}`)
    .reverse()
    .flatMap((group) => backupsInOrder(group.reverse()))
  const found: Backup[] = []
  for (const backup of backups.reverse()) {
    const next = found.at(-1)
    // The backups before one with a table need no check.
    const hadTable = next?.database === backup.database && next.generation === backup.generation && !next.note?.isEmpty
    found.push(hadTable ? backup : await upgradeBackup(backup, () => unlessDamaged(catalog.read(backup, signal))))
  }
  return found.reverse()
}

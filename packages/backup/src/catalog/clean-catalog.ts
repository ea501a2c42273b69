import { setBacksOf } from '@dbcluster/protocol'
import type { BackupCatalog } from './backup-catalog.js'
import { backupsInOrder, groupsOf } from './copy-order.js'
import { type Backup, type Databases, type EndMark, endKeyOf } from './listing.js'
import { expiredBackups, type LifeState, type Retention } from './retention.js'

/** What a node cleans the store by. */
export interface Cleaning extends Pick<Retention<Backup>, 'nowMs' | 'keepMs' | 'keepEndedMs'> {
  /** The time that the clocks of a majority have reached. Backups expire by it, and `nowMs` only dates marks. */
  readonly reachedMs: number
  readonly databases: Databases
  stateOf(database: string, generation: number): LifeState
  /** The last generation of a name that this node knows; 0 if the network has never had one. */
  generationOf(database: string): number | undefined
  /** The retention of a generation that the network does not know has begun. */
  onForgotten(of: Pick<Backup, 'database' | 'generation'>): void
  readonly signal: AbortSignal
}

/** No node writes one backup for so long. */
const WRITING_MAX_MS = 86_400_000

/**
 * Deletes the backups of a network that the retention does not need, and what failed backups have left. Several nodes may do it at once.
 * @throws DbClusterError `BACKUP_STORE_FAILED`: the first failure, after all other generations were cleaned
 */
export const cleanCatalog = async (catalog: BackupCatalog, cleaning: Cleaning): Promise<void> => {
  const { databases, reachedMs, signal } = cleaning
  const { backups, ends } = await catalog.listing(databases, signal)
  const failures: unknown[] = []
  // A mark of an end belongs to the last lineage of its generation that still has backups.
  const setBacksIn = (entry: Backup | EndMark): number => {
    if ('takenAtMs' in entry) return setBacksOf(entry.note?.position?.recovery)
    const ofGeneration = afterSetBacks.get(entry.database)?.filter((one) => one.generation === entry.generation)
    return Math.max(0, ...(ofGeneration ?? []).map(setBacksIn))
  }
  const afterSetBacks: ReadonlyMap<string, readonly Backup[]> = new Map(
    groupsOf(
      backups.filter((one) => setBacksIn(one) > 0),
      (one) => one.database,
    ).map((all) => [all[0].database, all]),
  )
  for (const entries of groupsOf(
    [...backups, ...ends],
    (one) => `${one.database} ${one.generation} ${setBacksIn(one)}`,
  )) {
    signal.throwIfAborted()
    const later = afterSetBacks.get(entries[0].database)?.filter((one) => setBacksIn(one) > setBacksIn(entries[0]))
    await cleanGeneration(catalog, entries, { ...cleaning, later: later ?? [] }).catch((error: unknown) =>
      failures.push(error),
    )
  }
  await catalog.removeHalves(reachedMs - WRITING_MAX_MS, signal, databases)
  if (failures.length > 0) throw failures[0]
}

/** Whether a generation is above that of its name's record, so that only disks which were set back have had it. */
export const isForgotten = (
  { database, generation }: Pick<Backup, 'database' | 'generation'>,
  { generationOf, reachedMs }: Pick<Cleaning, 'generationOf' | 'reachedMs'>,
): boolean => reachedMs !== 0 && generation > (generationOf(database) ?? generation)

/** @param cleaning with the backups from after a set-back that has abandoned these entries */
const cleanGeneration = async (
  catalog: BackupCatalog,
  entries: readonly [Backup | EndMark, ...(Backup | EndMark)[]],
  { stateOf, signal, later, ...retention }: Cleaning & { readonly later: readonly Backup[] },
): Promise<void> => {
  const [{ network, database, generation }] = entries
  const backups = backupsInOrder(entries.filter((entry) => 'takenAtMs' in entry))
  const allMarks = entries.filter((entry) => 'endedAtMs' in entry)
  // A node without the clocks of a majority may not have its metadata either.
  const isLiving = stateOf(database, generation) === 'living' && retention.reachedMs !== 0
  // The generation went on after such a mark, so only the abandoned disks saw it end.
  const isAbandoned = ({ endedAtMs }: EndMark): boolean =>
    isLiving || backups.some(({ note, takenAtMs }) => setBacksOf(note?.position?.recovery) > 0 && takenAtMs > endedAtMs)
  for (const mark of allMarks.filter(isAbandoned)) await catalog.store.delete(endKeyOf(mark), signal)
  const marks = allMarks.filter((mark) => !isAbandoned(mark))
  const ends = [
    ...marks.map(({ endedAtMs }) => endedAtMs),
    ...backups.filter(({ isFinal }) => isFinal).map(({ takenAtMs }) => takenAtMs),
  ]
  const { reachedMs } = retention
  // With a short retention, no backup of a busy database gets as old as `keepEndedMs`.
  const timesMs = [...ends, ...backups.map(({ takenAtMs }) => takenAtMs)]
  const areOld = timesMs.every((timeMs) => reachedMs - timeMs > retention.keepEndedMs)
  const successorAgeMs = areOld ? retention.keepMs : retention.keepEndedMs
  const successor = later.find(({ takenAtMs }) => reachedMs - takenAtMs > successorAgeMs)
  if (successor !== undefined && (await catalog.isIntact(successor, signal))) {
    for (const backup of backups) await catalog.remove(backup, signal)
    for (const mark of marks) await catalog.store.delete(endKeyOf(mark), signal)
    return
  }
  // If this node merely lags, its mark goes long before the retention ends.
  const hasEnded = isForgotten(entries[0], retention) || stateOf(database, generation) === 'ended'
  // Without the clocks of a majority, this node's time may be far too early.
  if (hasEnded && ends.length === 0 && retention.reachedMs !== 0) {
    await catalog.markEnd({ network, database, generation, endedAtMs: retention.nowMs }, signal)
    if (isForgotten(entries[0], retention)) retention.onForgotten({ database, generation })
  }
  const expired = await expiredBackups(backups, {
    ...retention,
    nowMs: reachedMs,
    endedAtMs: hasEnded && ends.length > 0 ? Math.max(...ends) : undefined,
    isIntact: (backup) => catalog.isIntact(backup, signal),
  })
  // The oldest state goes first: if the cleaning is interrupted, the newest one is still the newest.
  for (const backup of expired) await catalog.remove(backup, signal)
  if (expired.length === backups.length) for (const mark of marks) await catalog.store.delete(endKeyOf(mark), signal)
}

import { setBacksOf } from '@dbcluster/protocol'
import type { BackupCatalog } from '../../catalog/backup-catalog.js'
import { type Cleaning, isForgotten } from '../../catalog/clean-catalog.js'
import { comparePositions, groupsOf } from '../../catalog/copy-order.js'
import type { Backup, Databases } from '../../catalog/listing.js'
import { lastPurgeOf } from '../../catalog/purge-mark.js'
import type { LifeState } from '../../catalog/retention.js'
import type { HistoryStore } from '../history-store.js'
import type { Merger } from '../packs/merger.js'
import type { SegmentName, Timeline } from '../segment-name.js'
import { deleteSegments, enforcePurge } from './enforce-purge.js'
import { imagesOf } from './stored-end.js'
import { TaskLimit } from './task-limit.js'

const DATABASES_AT_ONCE = 8

/** What a node cleans the histories by. */
export interface HistoryCleaning {
  readonly catalog: BackupCatalog
  readonly segments: HistoryStore
  readonly merger: Merger
  /** The databases whose backups are listed, and those that wait for a later cleaning. */
  readonly databases: Databases
  readonly skipped: ReadonlySet<string>
  /** The time that the clocks of a majority have reached. */
  readonly reachedMs: number
  /** How far back every moment can be restored. */
  readonly historyKeepMs: number
  /** The retentions of backups. */
  readonly keepMs: number
  readonly keepEndedMs: number
  stateOf(database: string, generation: number): LifeState
  readonly generationOf: Cleaning['generationOf']
  /** By database: the ages of its backups at its last cleaning. Nothing expires while they stay the same. */
  readonly cleaned: Map<string, string>
  readonly signal: AbortSignal
}

/**
 * Merges packs. Then it deletes the segments that no restore needs, and what a node has stored of a database while another one purged it. Several nodes may
 * do it at once.
 * @throws DbClusterError `BACKUP_STORE_FAILED`: the first failure, after all other databases were cleaned
 */
export const cleanHistory = async (cleaning: HistoryCleaning): Promise<void> => {
  const { catalog, segments, cleaned, signal } = cleaning
  const { backups, purges } = await catalog.listing(cleaning.databases, signal)
  await cleaning.merger.merge(signal, { marks: purges })
  const byDatabase = <T extends { readonly database: string }>(all: readonly T[]): ReadonlyMap<string, T[]> =>
    new Map(groupsOf(all, ({ database }) => database).map((group) => [group[0].database, group]))
  const [backupsOf, purgesOf] = [byDatabase(backups), byDatabase(purges)]
  const clean = async (database: string): Promise<void> => {
    const purge = lastPurgeOf(purgesOf.get(database) ?? [])
    if (purge !== undefined) await enforcePurge(cleaning, purge, { signal })
    const ages = agesOf(backupsOf.get(database) ?? [], cleaning)
    if (cleaned.get(database) === ages) return
    let hasBackups = true
    for (const timeline of await segments.timelines({ network: catalog.network, database }, signal)) {
      const ofGeneration = backupsOf
        .get(database)
        ?.filter(
          ({ generation, note }) =>
            generation === timeline.generation &&
            setBacksOf(note?.position?.recovery) === setBacksOf(timeline.recovery),
        )
      const untilIndex = await expiredUntil(timeline, ofGeneration ?? [], cleaning)
      if (untilIndex > 0) await deleteSegments(segments, { timeline, untilIndex }, { signal })
      hasBackups &&= (ofGeneration?.length ?? 0) > 0
    }
    // A timeline without backups expires by its own age.
    if (hasBackups) cleaned.set(database, ages)
  }
  const slots = new TaskLimit(DATABASES_AT_ONCE)
  const databases = new Set([...(await segments.databases(catalog.network, signal)), ...purgesOf.keys()])
  for (const database of cleaned.keys()) if (!databases.has(database)) cleaned.delete(database)
  const due = [...databases].filter((name) => !cleaning.skipped.has(name))
  const results = await Promise.allSettled(due.map((name) => slots.run(() => clean(name), signal)))
  const failure = results.find((result) => result.status === 'rejected')
  if (failure !== undefined) throw failure.reason
}

/** Changes when a backup passes the window of the history or the retention, when such a backup goes, and when the last one of a generation goes. */
const agesOf = (backups: readonly Backup[], { reachedMs, historyKeepMs, keepMs }: HistoryCleaning): string => {
  const olderThan = (ageMs: number): readonly Backup[] =>
    backups.filter(({ takenAtMs }) => reachedMs - takenAtMs > ageMs)
  const generations = new Set(
    backups.map(({ generation, note }) => `${generation} ${setBacksOf(note?.position?.recovery)}`),
  )
  const ages = [historyKeepMs, keepMs].map(olderThan).map((old) => `${old.length} ${old.at(-1)?.id}`)
  return [...ages, ...generations].join()
}

/**
 * The index up to which a timeline's segments have expired.
 * @param backups those of its generation
 */
const expiredUntil = async (
  timeline: Timeline,
  backups: readonly Backup[],
  cleaning: HistoryCleaning,
): Promise<number> => {
  const { catalog, segments, reachedMs, historyKeepMs, keepMs, keepEndedMs, stateOf, signal } = cleaning
  const [firstFolder] = await segments.folders(timeline, signal)
  if (firstFolder === undefined) return 0
  const isOlder = ({ takenAtMs }: Backup, ageMs: number): boolean => reachedMs - takenAtMs > ageMs
  const oldImages = imagesOf(backups, timeline).filter(({ backup }) => isOlder(backup, historyKeepMs))
  // What follows the last image of a timeline is its only copy of the last state. It stays as long as a backup of that state would.
  const successors = backups.filter(
    (one) => !one.isFinal && isOlder(one, keepMs) && !oldImages.some(({ backup }) => backup === one),
  )
  const isAbandoned =
    catalog.setBackMarks.countOf(timeline) > setBacksOf(timeline.recovery) || isForgotten(timeline, cleaning)
  const isGone = backups.length === 0 && (isAbandoned || stateOf(timeline.database, timeline.generation) === 'ended')
  const last = isGone || successors.length > 0 ? await segments.last(timeline, signal) : undefined
  if (last !== undefined) {
    if (isGone && reachedMs - last.throughMs > keepEndedMs) return last.last
    for (const successor of successors.filter((one) => holdsAll(one, last)))
      if (await catalog.isIntact(successor, signal)) return last.last
  }
  if (oldImages.length === 0) return 0
  // The check of an image reads all of it, so it is made only if something can be deleted.
  const [first] = await segments.segments(timeline, firstFolder, signal)
  for (const { backup, index } of oldImages.toReversed())
    if (index >= (first?.first ?? firstFolder) && (await catalog.isIntact(backup, signal))) return index
  return 0
}

const holdsAll = ({ note }: Backup, { timeline: { recovery }, last }: SegmentName): boolean =>
  note?.position !== undefined && comparePositions(note.position, { recovery, index: last }) >= 0

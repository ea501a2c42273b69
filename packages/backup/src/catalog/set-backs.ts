import { type CopyPosition, compareHistoryPositions, type Logger, SET_BACK_STEP, setBacksOf } from '@dbcluster/protocol'
import type { BackupCatalog } from './backup-catalog.js'
import { backupsInOrder, comparePositions } from './copy-order.js'
import type { Backup, Listing } from './listing.js'
import { compareLogEnds, type LogEnd } from './log-ends.js'
import type { LifeState } from './retention.js'

/** The metadata reaches a node within this time. Until then, a deletion or a recovery that only the store shows is no evidence. */
export const SPREAD_MAX_MS = 10_000

/** The log of a replica on this node. */
export interface OwnLog {
  readonly database: string
  readonly generation: number
  readonly clusterId: string
  /** As the store counts it. */
  readonly recovery: number
}

/** What a replica is compared with. */
export interface Comparison {
  readonly listing: Listing
  /** Where the stored segments end. @default 0 */
  readonly storedIndex?: number
  /** What the replica had applied after the listing. */
  readonly applied: number
  /** Whether that was all that the database had. @default false */
  readonly isConfirmed?: boolean
  /** Whether the log has other entries than the store. @default false */
  readonly differs?: boolean
  /** Whether the log of an ended database has a write or a cut. The cluster of an attempt that was never chosen has neither. @default false */
  readonly wasUsed?: boolean
  /** Of an ended database: where the segments of its own cluster end. @default 0 */
  readonly segmentIndex?: number
  /** When the replica of an ended database was set aside. @default long ago */
  readonly removedAtMs?: number | undefined
  /** The data version at `applied`. @default unknown */
  readonly dataVersion?: number | undefined
}

/**
 * - `continues`: the replica has come as far as the store.
 * - `unsure`: the store is ahead, and this replica may only lag.
 * - `began`: a new lineage has begun, so the caller's `recovery` is out of date.
 */
export type Verdict = 'continues' | 'unsure' | 'began'

/** What set-backs are found with. */
export interface SetBacksComponents {
  /** See `BackupsComponents`. */
  confirm(database: string): Promise<CopyPosition | undefined>
  logEndsOf(clusterId: string, signal: AbortSignal): Promise<readonly LogEnd[]>
  stateOf(database: string, generation: number): LifeState
  generationOf(database: string): number | undefined
  readonly logger: Logger
  nowMs(): number
  catalog(): BackupCatalog
  /** This node has found a set-back. @param ended the name, if that generation has ended */
  onFound(ended: string | undefined): Promise<void>
}

/** The set-backs that a node has found since its start. */
export interface SetBacksStatus {
  readonly count: number
  readonly lastAtMs: number
}

/** Finds databases whose disks went back behind the store, and begins a new lineage for each. */
export class SetBacks {
  status: SetBacksStatus | undefined
  /** The ended clusters whose last comparison has lacked the log of a member. */
  readonly undecided = new Set<string>()
  readonly #components: SetBacksComponents

  constructor(components: SetBacksComponents) {
    this.#components = components
  }

  /** Compares a replica with the store, and begins a new lineage if it was set back. @throws DbClusterError `BACKUP_STORE_FAILED` */
  async review(log: OwnLog, comparison: Comparison, signal: AbortSignal): Promise<Verdict> {
    const { confirm, stateOf } = this.#components
    const { listing, applied, isConfirmed = false } = comparison
    if (this.#isOutdated(log)) return 'began'
    const isLiving = (): boolean => stateOf(log.database, log.generation) === 'living'
    // A quarantine may have the cluster of an attempt that was never chosen.
    const chosen = isLiving() ? listing.backups : listing.backups.filter((one) => comparison.wasUsed && !one.isFinal)
    if (await this.#hasOtherCluster(log, chosen, signal)) return this.#begin(log, signal, true)
    if (comparison.differs === true) return this.#begin(log, signal)
    if (!isLiving()) return this.reviewEnded(log, comparison, signal)
    if (await this.#hasOtherVersion(log, comparison, signal)) return this.#begin(log, signal)
    const storedIndex = await this.#reachOf(log, comparison, signal)
    const laterAgeMs = await this.#ageOfLater(log, listing, signal)
    if (laterAgeMs === undefined && storedIndex <= applied) return 'continues'
    if (laterAgeMs === undefined && isConfirmed) return this.#begin(log, signal)
    if (laterAgeMs !== undefined && laterAgeMs < SPREAD_MAX_MS) return 'unsure'
    // The confirmation follows the listing, so it includes all that another node can have stored.
    const confirmed = await confirm(log.database)
    if (confirmed?.recovery !== log.recovery % SET_BACK_STEP || !isLiving()) return 'unsure'
    return laterAgeMs !== undefined || confirmed.index < storedIndex ? this.#begin(log, signal) : 'unsure'
  }

  /** Begins a new lineage if the store is ahead of all replicas of an ended database. @throws DbClusterError `BACKUP_STORE_FAILED` */
  async reviewEnded(log: OwnLog, comparison: Comparison, signal: AbortSignal): Promise<Verdict> {
    const { catalog, logEndsOf, stateOf, nowMs } = this.#components
    const { listing, applied, segmentIndex = 0, removedAtMs = 0 } = comparison
    if (stateOf(log.database, log.generation) !== 'ended') return 'continues'
    const own = { recovery: log.recovery, index: applied }
    const backups = backupsInOrder(listing.backups.filter((one) => isOfLineage(one, log)))
    const ahead = backups.filter(({ note }) => note?.position && comparePositions(note.position, own) > 0)
    if (ahead.length === 0 && segmentIndex <= applied) return 'continues'
    const { backup, record } = (await catalog().lastOwn(backups, signal)) ?? {}
    // The store may be ahead of an attempt that was never chosen.
    const copied = record?.cluster_id === log.clusterId ? backup?.note?.position : undefined
    const shipped = { ...own, index: segmentIndex }
    const { recovery, index } = copied && comparePositions(copied, shipped) > 0 ? copied : shipped
    if (comparePositions({ recovery, index }, own) <= 0) return 'continues'
    const found = compareLogEnds(await logEndsOf(log.clusterId, signal), {
      position: { recovery: recovery % SET_BACK_STEP, index },
      replicationFactor: record?.replication_factor,
      isFinal: ahead.some(({ isFinal }) => isFinal),
    })
    if (found === 'lost') return this.#begin(log, signal)
    // The other nodes may still be setting their replicas aside.
    if (found === 'reached' || (found === 'few' && nowMs() - removedAtMs > SPREAD_MAX_MS)) return 'continues'
    this.undecided.add(log.clusterId)
    return 'unsure'
  }

  /**
   * Finds a set-back in a database that was deleted before its comparison: the store has a later generation from before that deletion,
   * and the name's record does not.
   * @param ended `reachedMs` is 0 while the node lacks the clocks of a majority, and so may lack its metadata
   * @throws DbClusterError `BACKUP_STORE_FAILED`
   */
  async reviewDeleted(
    ended: Pick<OwnLog, 'database' | 'generation'> & { readonly removedAtMs: number; readonly reachedMs: number },
    signal: AbortSignal,
  ): Promise<Verdict> {
    const { catalog, generationOf, nowMs } = this.#components
    const { database, generation, removedAtMs, reachedMs } = ended
    const isLast = (): boolean => generationOf(database) === generation
    if (!isLast()) return 'continues'
    const backups = await catalog().list(database, signal)
    const count = catalog().setBackMarks.countOf(ended)
    const later = backups.filter(
      (one) => one.generation > generation && setBacksOf(one.note?.position?.recovery) >= count,
    )
    if (later.some(({ takenAtMs }) => takenAtMs > removedAtMs - SPREAD_MAX_MS)) return 'continues'
    if ((await catalog().lastOwn(later, signal)) === undefined || !isLast()) return 'continues'
    if (reachedMs === 0 || nowMs() - removedAtMs < SPREAD_MAX_MS) return 'unsure'
    return this.#begin({ database, generation, recovery: count * SET_BACK_STEP }, signal)
  }

  /** Begins a new lineage for a log that no replica can compare with the store. @throws DbClusterError `BACKUP_STORE_FAILED` */
  async beginUncompared(log: OwnLog, signal: AbortSignal): Promise<'began'> {
    if (this.#isOutdated(log)) return 'began'
    const [{ catalog, logger }, { database, generation }] = [this.#components, log]
    await catalog().setBackMarks.write(
      { network: catalog().network, database, generation, isNewCluster: false },
      signal,
    )
    logger.warn('No replica has the entries with which the stored history ends, so a new lineage of backups begins', {
      database,
    })
    return 'began'
  }

  /** Abandons what the store has of a name, unless a node has just done that. @throws DbClusterError `BACKUP_STORE_FAILED` */
  async #begin(log: Omit<OwnLog, 'clusterId'>, signal: AbortSignal, isNewCluster = false): Promise<'began'> {
    const { catalog, stateOf, logger, nowMs, onFound } = this.#components
    const { database, generation } = log
    if (this.#isOutdated(log)) return 'began'
    const { network, setBackMarks } = catalog()
    await setBackMarks.write({ network, database, generation, isNewCluster }, signal)
    this.status = { count: (this.status?.count ?? 0) + 1, lastAtMs: nowMs() }
    logger.warn(
      'The disks of a database were set back: the backup store has writes that it lacks. They can still be restored by their time, and a new lineage of backups begins',
      { database, lineage: `${generation}.${setBackMarks.storedRecovery(log, log.recovery % SET_BACK_STEP)}` },
    )
    await onFound(stateOf(database, generation) === 'ended' ? database : undefined)
    return 'began'
  }

  #isOutdated(log: Omit<OwnLog, 'clusterId'>): boolean {
    return this.#components.catalog().setBackMarks.countOf(log) !== setBacksOf(log.recovery)
  }

  /** A generation has one cluster. Another one was created on disks that no longer exist. */
  async #hasOtherCluster(log: OwnLog, backups: readonly Backup[], signal: AbortSignal): Promise<boolean> {
    const isRival = ({ generation, note }: Backup): boolean =>
      generation === log.generation && setBacksOf(note?.position?.recovery) === setBacksOf(log.recovery)
    const last = await this.#components.catalog().lastOwn(backupsInOrder(backups.filter(isRival)), signal)
    return (last?.record?.cluster_id ?? log.clusterId) !== log.clusterId
  }

  /** A position has one state, unless the disks were set back and have reached it again. */
  async #hasOtherVersion(log: OwnLog, comparison: Comparison, signal: AbortSignal): Promise<boolean> {
    const { listing, applied, dataVersion } = comparison
    if (dataVersion === undefined) return false
    const isRival = ({ generation, note }: Backup): boolean =>
      generation === log.generation && note?.position?.recovery === log.recovery && note.position.index === applied
    const rival = await this.#components.catalog().lastOwn(listing.backups.filter(isRival), signal)
    return (rival?.record?.data_version ?? dataVersion) !== dataVersion
  }

  /** The highest index of this log that the store shows, if that is above the applied one. */
  async #reachOf(log: OwnLog, { listing, applied, storedIndex = 0 }: Comparison, signal: AbortSignal): Promise<number> {
    const indexOf = (generation: number, position?: { readonly recovery: number; readonly index: number }): number =>
      generation === log.generation && position?.recovery === log.recovery ? position.index : 0
    const reachOf = ({ generation, note, isFinal }: Backup): number =>
      isFinal ? 0 : indexOf(generation, note?.position)
    const ahead = backupsInOrder(listing.backups.filter((backup) => reachOf(backup) > applied))
    const own = await this.#components.catalog().lastOwn(ahead, signal)
    const purged = listing.purges.map(({ position }) => indexOf(position.generation, position))
    return Math.max(storedIndex, own === undefined ? 0 : reachOf(own.backup), ...purged)
  }

  /** Since when the store shows an end of this log: its last copy, a recovery, or a later generation. */
  async #ageOfLater(log: OwnLog, { backups, purges }: Listing, signal: AbortSignal): Promise<number | undefined> {
    const { catalog, nowMs } = this.#components
    const orderOf = (generation: number, recovery = 0): number =>
      compareHistoryPositions({ generation, recovery, index: 0 }, { ...log, index: 0 })
    const isLater = ({ generation, note, isFinal }: Backup): boolean =>
      orderOf(generation, note?.position?.recovery) >= (isFinal ? 0 : 1)
    const first = (await catalog().lastOwn(backups.filter(isLater).toReversed(), signal))?.backup
    const timesMs = [
      ...(first === undefined ? [] : [first.note?.beganAtMs ?? first.takenAtMs]),
      ...purges
        .filter(({ position }) => orderOf(position.generation, position.recovery) > 0)
        .map((one) => one.purgedAtMs),
    ]
    return timesMs.length === 0 ? undefined : Math.max(...timesMs.map((timeMs) => Math.abs(nowMs() - timeMs)))
  }
}

/** Whether a backup has a certain position in the generation of a log, after the same set-backs. */
const isOfLineage = ({ generation, note }: Backup, log: OwnLog): boolean =>
  generation === log.generation &&
  note?.position !== undefined &&
  note.position.estimated !== true &&
  setBacksOf(note.position.recovery) === setBacksOf(log.recovery)

import { type HistoryRecord, type Logger, toDbClusterError } from '@dbcluster/protocol'
import { groupsOf } from '../../catalog/copy-order.js'
import { type PurgeMark, purgedIndexOf } from '../../catalog/purge-mark.js'
import { Attempts } from '../../schedule/attempts.js'
import { deleteAllIn } from '../../store/backup-store.js'
import { fetchAhead, runAhead } from '../../store/fetch-ahead.js'
import { OneAtATime } from '../../store/one-at-a-time.js'
import type { HistoryStore } from '../history-store.js'
import { partAfter } from '../segment.js'
import { historyFolderOf, type Timeline } from '../segment-name.js'
import { noticeKeyOf, noticesFolderOf, packKeyOf, type Series } from './pack-name.js'
import type { PackStore } from './pack-store.js'
import type { Packer } from './packer.js'
import { Runs } from './runs.js'

/** A node merges the series of another one when that is so many intervals old. */
const ABANDONED_INTERVALS = 2
/** A node that was away for longer checks the marks of purges before it stores old writes. */
const NOTICE_KEEP_MS = 86_400_000
/** After this time, no node that has missed a purge stores its entries without a listing. */
const PURGE_SETTLED_MS = 60_000

/** What a merger works with. */
export interface MergerComponents {
  readonly packs: PackStore
  readonly packer: Packer
  readonly segments: HistoryStore
  network(): string
  /** The time between two merges. */
  readonly intervalMs: number
  /** A damaged pack stays so long, because the fault may be that of one read. */
  readonly keepMs: number
  /** Deletes what was stored of a database during its purge. */
  enforce(mark: PurgeMark, signal: AbortSignal): Promise<void>
  readonly logger: Logger
  nowMs(): number
  /** The time that the clocks of a majority have reached. */
  reachedMs(): number
}

/** The purges that a merge completes. It also takes the series of running nodes, if they have purged entries. */
export interface Purging {
  readonly marks: readonly PurgeMark[]
  /** Whether it deletes damaged packs, which may have such entries. @default false */
  readonly dropsDamaged?: boolean
}

interface Merging {
  /** The index up to which the entries of a timeline are left out. */
  purgedIndexOf(timeline: Timeline): number
  readonly purging: Purging | undefined
  readonly signal: AbortSignal
}

/**
 * Turns series of packs into one segment for each database, and then deletes the packs. Any node may merge any series at any time, also
 * a series that still grows, and several nodes may do so at once.
 */
export class Merger {
  /** Merges that failed since the start. */
  failures = 0
  readonly #components: MergerComponents
  readonly #merges = new OneAtATime()
  readonly #attempts: Attempts
  /** The keys of the notices that need no further work here. */
  #enforced = new Set<string>()
  #isMerging = false

  constructor(components: MergerComponents) {
    const { intervalMs, nowMs } = components
    this.#components = components
    this.#attempts = new Attempts({ firstMs: intervalMs / 30, maxMs: intervalMs })
    this.#attempts.pause(nowMs(), intervalMs)
  }

  /** Runs {@link merge} once in each interval, and when a series is full. It never rejects. */
  async mergeIfDue(signal: AbortSignal): Promise<void> {
    const { packer, intervalMs, logger, nowMs } = this.#components
    const isEarly = packer.hasFullSeries && this.#attempts.failures === 0
    if (this.#isMerging || !(isEarly || this.#attempts.isDue(nowMs()))) return
    this.#isMerging = true
    this.#attempts.pause(nowMs(), intervalMs)
    try {
      await this.merge(signal)
      this.#attempts.onSucceeded()
    } catch (thrown) {
      if (signal.aborted) return
      this.failures += 1
      this.#attempts.onFailed(nowMs(), thrown)
      logger.warn('Packs of the history could not be merged; it is tried again', { error: this.#attempts.reason })
    } finally {
      this.#isMerging = false
    }
  }

  /**
   * Merges this node's series, and those of nodes that have stopped. It leaves out what is purged.
   * @returns how many segments of the databases in `purging` it has left out or cut
   * @throws DbClusterError `BACKUP_STORE_FAILED`
   */
  merge(signal: AbortSignal, purging?: Purging): Promise<number> {
    const { packs, packer, network, reachedMs } = this.#components
    return this.#merges.run(async () => {
      await packer.close()
      const { series, purges } = await packs.list(network(), signal)
      const groups = groupsOf([...purges, ...(purging?.marks ?? [])], ({ database }) => database)
      const marks = new Map(groups.map((group) => [group[0].database, group]))
      const merging: Merging = {
        purging,
        signal,
        purgedIndexOf: (of) => purgedIndexOf(of, marks.get(of.database) ?? []),
      }
      let [merged, dropped] = [0, 0]
      for await (const [one, isDue] of fetchAhead(
        series,
        async (of) => [of, await this.#isDue(of, merging)] as const,
      )) {
        if (!isDue) continue
        dropped += await this.#mergeSeries(one, merging)
        merged += 1
      }
      packs.keepOnly(packer.openFolder)
      // A purge writes its notice before it lists segments. So either it finds what this merge has written, or this finds the notice.
      await this.#enforce(merged > 0 ? (await packs.list(network(), signal, noticesFolderOf)).purges : purges, merging)
      const old = purges.filter(({ purgedAtMs }) => reachedMs() - purgedAtMs > NOTICE_KEEP_MS)
      if (old.length > 0) await deleteAllIn(packs.store, old.map(noticeKeyOf), signal)
      return dropped
    }, signal)
  }

  async #isDue(series: Series, { purging, purgedIndexOf, signal }: Merging): Promise<boolean> {
    const { packs, packer, network, intervalMs, nowMs } = this.#components
    if (packer.hasClosed(series) || Math.abs(nowMs() - series.beganAtMs) > ABANDONED_INTERVALS * intervalMs) return true
    if (purging === undefined || purging.marks.length === 0) return false
    const newest = await packs.get(packKeyOf(series.folder, series.packs.at(-1) ?? 0), signal)
    // If it is gone, another merge is deleting the series, and may be killed before it has finished.
    if (typeof newest === 'string') return true
    return newest.runsIn(historyFolderOf(network())).some(({ name }) => name.first <= purgedIndexOf(name.timeline))
  }

  async #mergeSeries(series: Series, { purging, purgedIndexOf, signal }: Merging): Promise<number> {
    const { packs, segments, network, keepMs, logger, reachedMs } = this.#components
    const runs = new Runs<HistoryRecord[]>((earlier, later) => {
      for (const record of later) earlier.push(record)
      return earlier
    })
    const dropsDamaged = purging?.dropsDamaged === true || reachedMs() - series.beganAtMs > keepMs
    const done: string[] = []
    const keys = series.packs.map((number) => packKeyOf(series.folder, number))
    for await (const [key, pack] of fetchAhead(keys, async (one) => [one, await packs.get(one, signal)] as const)) {
      if (pack === 'damaged') logger.error('A pack of the history is damaged; its databases have a gap', { key })
      if (pack !== 'damaged' || dropsDamaged) done.push(key)
      if (typeof pack === 'string') continue
      for (const { name, records } of pack.segmentsIn(historyFolderOf(network()))) runs.add(name, [...records])
    }
    let dropped = 0
    await runAhead(runs.all, async ({ name, parts: records }) => {
      const kept = partAfter({ name, records }, purgedIndexOf(name.timeline))
      if (kept?.name !== name && purging?.marks.some(({ database }) => database === name.timeline.database))
        dropped += 1
      if (kept !== undefined) await segments.put(kept, signal)
    })
    await deleteAllIn(packs.store, done, signal)
    // The versions of a day's packs would make a purge slow. If the bucket keeps them, the cleaner and the purge report that.
    await packs.store.eraseDeleted?.(series.folder, Number.POSITIVE_INFINITY, signal).catch((thrown: unknown) => {
      logger.debug('Versions of merged packs could not be erased', { error: toDbClusterError(thrown).message })
    })
    return dropped
  }

  /** The caller enforces the marks that it has given. */
  async #enforce(notices: readonly PurgeMark[], { purging, signal }: Merging): Promise<void> {
    const { enforce, reachedMs } = this.#components
    const given = new Set(purging?.marks.map(noticeKeyOf))
    this.#enforced = new Set(notices.map(noticeKeyOf).filter((key) => this.#enforced.has(key)))
    for (const mark of notices) {
      const key = noticeKeyOf(mark)
      if (given.has(key) || this.#enforced.has(key)) continue
      const isSettled = reachedMs() - mark.purgedAtMs > PURGE_SETTLED_MS
      await enforce(mark, signal)
      if (isSettled) this.#enforced.add(key)
    }
  }
}

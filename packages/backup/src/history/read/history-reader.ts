import type { HistoryGap, HistoryPage, HistoryRecord } from '@dbcluster/protocol'
import { SET_BACK_STEP } from '@dbcluster/protocol'
import type { Backup } from '../../catalog/listing.js'
import { readRecord } from '../../catalog/read-record.js'
import { unlessDamaged } from '../../store/store-errors.js'
import type { HistoryStore } from '../history-store.js'
import type { PackStore } from '../packs/pack-store.js'
import { openWholeHistory } from '../packs/whole-history.js'
import type { Timeline } from '../segment-name.js'
import { anchorsOf, type Chain, findChain, isBeyond, isSameTimeline, type ReplayEnd, recordsOf } from './chain.js'
import { CLOCKS_APART_MS, type Cut, cutAmong, mayLack } from './doubtful-times.js'
import { beginningOf } from './generations.js'
import { planAt } from './plan-at.js'
import { planBefore } from './plan-before.js'
import type { RestoreInit, RestorePlan } from './planning.js'
import { type PageInit, readPage } from './read-page.js'
import { describeGap, type WalkInit, walkBack } from './walk-back.js'

/** Settings of a {@link HistoryReader}. */
export interface HistoryReaderInit {
  /** How long segments are kept. 0: this node keeps no history. */
  readonly keepMs: number
  nowMs(): number
}

/** The entries of a replay, and how far it has come. */
export interface Replay {
  readonly entries: AsyncIterable<HistoryRecord>
  /** The index of the last entry that was handed out, and the time of the entry before which the replay has stopped. */
  reached(): { readonly index: number; readonly nextAtMs: number | undefined }
  /** For the user: why the state may differ from the requested moment. */
  notes(): readonly string[]
}

/** A part of a history that can be replayed. */
export interface Stretch {
  /** The image to begin from. If `afterIndex` of the chain is 0, the replay begins from an empty database instead. */
  readonly from: Backup
  readonly chain: Chain
  readonly end: ReplayEnd
  /** The image that the result must equal. Absent: the history ends, or has a gap. */
  readonly to?: Backup
}

/** A database, and its backups with the oldest state first. */
type Subject = Omit<WalkInit, 'keptSinceMs' | 'before'>

/** Reads histories from a store. Every method throws `BACKUP_STORE_FAILED` when the store fails. */
export class HistoryReader {
  readonly #packs: PackStore
  readonly #init: HistoryReaderInit

  constructor(packs: PackStore, init: HistoryReaderInit) {
    this.#packs = packs
    this.#init = init
  }

  /** Finds the way to a past state: see {@link planAt} and {@link planBefore}. */
  async plan(init: RestoreInit, signal: AbortSignal): Promise<RestorePlan | undefined> {
    const nowMs = this.#init.nowMs()
    const backups = init.copies.flatMap(({ stored }) => stored ?? [])
    const { store, timelines } = await this.#open(init.database, backups, signal)
    const keptSinceMs = nowMs - this.#init.keepMs
    const earliestMsOf = async (backup: Backup): Promise<number> =>
      (await unlessDamaged(readRecord(this.#packs.store, backup, signal)))?.not_before_ms ?? backup.takenAtMs
    const planning = { ...init, store, signal, backups, timelines, nowMs, keptSinceMs, earliestMsOf }
    return init.before === undefined ? planAt(planning) : planBefore(planning, init.before)
  }

  /** The entries of a chain up to an end. They throw `BACKUP_DAMAGED`, and `BACKUP_NOT_FOUND` if a segment has just been deleted. */
  replay({ chain, end }: Pick<Stretch, 'chain' | 'end'>, signal: AbortSignal): Replay {
    let index = chain.afterIndex
    let nextAtMs: number | undefined
    const notes: string[] = []
    const { atMs = Number.POSITIVE_INFINITY } = end
    const nowMs = this.#init.nowMs()
    async function* entries(): AsyncGenerator<HistoryRecord> {
      let cut: Cut | undefined
      for await (const record of recordsOf(chain, signal)) {
        const { appendedAtMs, notBeforeMs = appendedAtMs } = record
        if (cut === undefined && notBeforeMs <= atMs && atMs < appendedAtMs) {
          const segments = chain.segments.filter(({ last }) => last > index)
          cut = await cutAmong(recordsOf({ ...chain, segments, afterIndex: index }, signal), { atMs, nowMs })
        }
        if (record.index > (cut?.lastIndex ?? 0) && isBeyond(record, end)) {
          nextAtMs = appendedAtMs
          const isInFuture = notBeforeMs > Math.max(atMs, nowMs + CLOCKS_APART_MS)
          if (isInFuture && cut?.note === undefined) notes.push(mayLack(record))
          break
        }
        index = record.index
        yield record
      }
      if (cut?.note !== undefined) notes.push(cut.note)
    }
    return { entries: entries(), reached: () => ({ index, nextAtMs }), notes: () => notes }
  }

  /** See {@link readPage}. */
  async page(init: Omit<PageInit, 'keptSinceMs'>, signal: AbortSignal): Promise<HistoryPage> {
    return readPage(await this.#whole(init, signal), { ...init, keptSinceMs: this.#keptSinceMs() }, signal)
  }

  /** All gaps of a database, the newest first. */
  async gaps(subject: Subject, signal: AbortSignal): Promise<readonly HistoryGap[]> {
    const gaps: HistoryGap[] = []
    const store = await this.#whole(subject, signal)
    for await (const step of walkBack(store, { ...subject, keptSinceMs: this.#keptSinceMs() }, signal))
      if ('gap' in step) gaps.push(describeGap(step.gap))
    return gaps
  }

  /** The history of a database in parts that each lead from one image to the next, the oldest first. */
  async *stretches(database: string, backups: readonly Backup[], signal: AbortSignal): AsyncGenerator<Stretch> {
    const { store, timelines } = await this.#open(database, backups, signal)
    for (const timeline of timelines) {
      const images = anchorsOf(backups, timeline).filter(({ backup }) => backup.note?.isImage === true)
      const began = timeline.recovery % SET_BACK_STEP === 0 ? await beginningOf({ store, signal }, timeline) : undefined
      const starts = images[0] !== undefined && began?.index === 1 ? [{ ...images[0], index: 0 }, ...images] : images
      for (const [at, { backup: from, index: afterIndex }] of starts.entries()) {
        const next = starts[at + 1]
        const end = next === undefined ? {} : { lastIndex: next.index }
        const chain = await findChain(store, { timeline, afterIndex, end }, signal)
        const arrives = next !== undefined && chain.lastIndex >= next.index
        if (chain.segments.length > 0) yield { from, chain, end, ...(arrives && { to: next.backup }) }
      }
    }
  }

  /** The history of a database in all networks that have a backup of it. */
  async #open(
    database: string,
    backups: readonly Backup[],
    signal: AbortSignal,
  ): Promise<{ readonly store: HistoryStore; readonly timelines: readonly Timeline[] }> {
    const networks = [...new Set(backups.map(({ network }) => network))]
    const store = await openWholeHistory(this.#packs, { networks, database }, signal)
    const found = await Promise.all(networks.map((network) => store.timelines({ network, database }, signal)))
    const timelines = found.flat()
    // Plans go by names. If two folders claim one timeline, the segments of the folder that was copied here fail.
    for (const timeline of timelines) {
      if (!timelines.some((other) => other !== timeline && isSameTimeline(other, timeline))) continue
      const last = await store.last(timeline, signal)
      if (last !== undefined) await store.get(last, signal)
    }
    return { store, timelines }
  }

  #whole({ network, database }: Subject, signal: AbortSignal): Promise<HistoryStore> {
    return openWholeHistory(this.#packs, { networks: [network], database }, signal)
  }

  #keptSinceMs(): number {
    return this.#init.nowMs() - this.#init.keepMs
  }
}

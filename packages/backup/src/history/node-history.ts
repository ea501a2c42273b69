import type { BackupsComponents, BackupsInit } from '../backups-components.js'
import type { BackupCatalog } from '../catalog/backup-catalog.js'
import type { PurgeMark } from '../catalog/purge-mark.js'
import { erasePurged } from '../erase-deleted.js'
import { HistoryStore } from './history-store.js'
import { Merger } from './packs/merger.js'
import { PackStore } from './packs/pack-store.js'
import { Packer } from './packs/packer.js'
import { HistoryReader } from './read/history-reader.js'
import { cleanHistory, type HistoryCleaning } from './write/clean-history.js'
import { enforcePurge } from './write/enforce-purge.js'
import { HistoryWriter, tickMsOf } from './write/history-writer.js'
import type { ImagesComponents } from './write/images.js'

const MERGE_INTERVAL_MS = 15 * 60_000

/** What the history needs of a node's backups. */
interface Shared extends Pick<ImagesComponents, 'firstImageSettled' | 'takeImage' | 'storeName' | 'setBacks'> {
  catalog(): BackupCatalog
  retryFirstImages(): Promise<void>
  /** Fires when the node stops. */
  readonly signal: AbortSignal
}

/** The parts of a node's history. All but the writer also work on a node that keeps none. */
export interface NodeHistory {
  readonly segments: HistoryStore
  readonly packer: Packer
  readonly merger: Merger
  readonly reader: HistoryReader
  readonly writer: HistoryWriter | undefined
  /** See {@link cleanHistory}. */
  clean(cleaning: Omit<HistoryCleaning, 'catalog' | 'segments' | 'merger' | 'historyKeepMs' | 'cleaned'>): Promise<void>
}

/** Connects those parts. */
export const createNodeHistory = (init: BackupsInit, components: BackupsComponents, shared: Shared): NodeHistory => {
  const { store, history } = init
  const { logger, stateOf, history: source } = components
  const { catalog, signal } = shared
  const [network, nowMs] = [() => catalog().network, () => components.nowMs()]
  const clock = components.clock
  const [segments, packs] = [new HistoryStore(store), new PackStore(store)]
  // Without a history of its own, this node leaves those of other nodes for as long as backups stay.
  const historyKeepMs = Math.min(history?.keepMs ?? init.keepMs, init.keepMs)
  const packer = new Packer({ packs, network, nowMs, signal, lingerMs: tickMsOf(history?.intervalMs ?? 0) / 2 })
  const enforce = async (mark: PurgeMark, ending: AbortSignal): Promise<void> => {
    const purged = await enforcePurge({ catalog: catalog(), segments }, mark, { signal: ending })
    // If a lock keeps versions, the cleaner reports them.
    if (purged.segments + purged.backups > 0) await erasePurged(catalog(), mark.database, ending).catch(() => undefined)
  }
  const merger = new Merger({
    ...{ packs, packer, segments, network, enforce, logger, nowMs, reachedMs: clock.reachedMs },
    intervalMs: history?.mergeIntervalMs ?? MERGE_INTERVAL_MS,
    keepMs: historyKeepMs,
  })
  const reader = new HistoryReader(packs, { keepMs: history?.keepMs ?? 0, nowMs })
  const writer =
    history &&
    source &&
    new HistoryWriter({
      ...{ ...shared, source, segments, packs, packer, merger, enforce, stateOf, logger, nowMs, clock },
      ...{ intervalMs: history.intervalMs, settingsIntervalMs: init.intervalMs },
      isMember: () => components.network() !== undefined,
    })
  const cleaned = new Map<string, string>()
  const clean: NodeHistory['clean'] = (cleaning) =>
    cleanHistory({ ...cleaning, catalog: catalog(), segments, merger, historyKeepMs, cleaned })
  return { segments, packer, merger, reader, writer, clean }
}

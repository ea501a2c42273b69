import type { HistoryRecord } from '@dbcluster/protocol'
import { type BackupStore, foldersIn } from '../store/backup-store.js'
import { decodeSegment, encodeSegment } from './segment.js'
import {
  historyFolderOf,
  parseSegmentKey,
  parseTimeline,
  type SegmentName,
  segmentFolderOf,
  segmentKeyOf,
  type Timeline,
  timelineFolderOf,
} from './segment-name.js'

/** The segments in a store. Every method throws `BACKUP_STORE_FAILED` when the store fails. */
export class HistoryStore {
  readonly #store: BackupStore

  constructor(store: BackupStore) {
    this.#store = store
  }

  /** @returns the bytes that it takes in the store */
  async put(name: SegmentName, records: readonly HistoryRecord[], signal: AbortSignal): Promise<number> {
    const bytes = await encodeSegment(name, records)
    const content = async function* (): AsyncGenerator<Uint8Array> {
      yield bytes
    }
    await this.#store.put(segmentKeyOf(name), content(), signal)
    return bytes.length
  }

  /** @throws DbClusterError `BACKUP_NOT_FOUND`, `BACKUP_DAMAGED` */
  async get(name: SegmentName, signal: AbortSignal): Promise<readonly HistoryRecord[]> {
    const chunks: Uint8Array[] = []
    for await (const chunk of this.#store.get(segmentKeyOf(name), signal)) chunks.push(chunk)
    return decodeSegment(name, Buffer.concat(chunks))
  }

  delete(name: SegmentName, signal: AbortSignal): Promise<void> {
    return this.#store.delete(segmentKeyOf(name), signal)
  }

  /** The names of a network's databases that have a history, or had one. */
  databases(network: string, signal: AbortSignal): Promise<readonly string[]> {
    return foldersIn(this.#store, historyFolderOf(network), signal)
  }

  /** The timelines of a database, the oldest first. One may have no segments left. */
  async timelines(of: Pick<Timeline, 'network' | 'database'>, signal: AbortSignal): Promise<readonly Timeline[]> {
    const { network, database } = of
    return (await foldersIn(this.#store, historyFolderOf(network, database), signal))
      .flatMap((folder) => parseTimeline({ network, database }, folder) ?? [])
      .sort((a, b) => a.generation - b.generation || a.recovery - b.recovery)
  }

  /** The first indexes of a timeline's folders, the lowest first. A folder may be empty. */
  async folders(timeline: Timeline, signal: AbortSignal): Promise<readonly number[]> {
    return (await foldersIn(this.#store, timelineFolderOf(timeline), signal))
      .filter((folder) => /^\d+$/.test(folder))
      .map(Number)
      .sort((a, b) => a - b)
  }

  /** The segments that begin in one folder, by their first index. They may overlap, and may end beyond the folder. */
  async segments(timeline: Timeline, folderIndex: number, signal: AbortSignal): Promise<readonly SegmentName[]> {
    return (await this.#store.list(segmentFolderOf(timeline, folderIndex), signal))
      .flatMap(({ key }) => parseSegmentKey(timeline, key) ?? [])
      .sort((a, b) => a.first - b.first || a.last - b.last)
  }

  /** The segment of the last folder that reaches furthest. */
  async last(timeline: Timeline, signal: AbortSignal): Promise<SegmentName | undefined> {
    for (const folder of (await this.folders(timeline, signal)).toReversed()) {
      const segments = await this.segments(timeline, folder, signal)
      const last = segments.toSorted((a, b) => a.last - b.last || a.throughMs - b.throughMs).at(-1)
      if (last !== undefined) return last
    }
    return undefined
  }
}

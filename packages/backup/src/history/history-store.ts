import { compareHistoryPositions, type HistoryRecord } from '@dbcluster/protocol'
import { type BackupStore, deleteAllIn, foldersIn } from '../store/backup-store.js'
import { fetchAhead } from '../store/fetch-ahead.js'
import { readBytes, writeBytes } from '../store/small-entries.js'
import { contentOf, deflate, inflate, readContent, type Segment } from './segment.js'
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

/** The segments that are objects of their own in a store. Every method throws `BACKUP_STORE_FAILED` when the store fails. */
export class HistoryStore {
  readonly #store: BackupStore

  constructor(store: BackupStore) {
    this.#store = store
  }

  /** @returns the bytes that it takes in the store */
  async put(segment: Segment, signal: AbortSignal): Promise<number> {
    const bytes = await deflate(contentOf(segment))
    await writeBytes(this.#store, { key: segmentKeyOf(segment.name), bytes }, signal)
    return bytes.length
  }

  /** @throws DbClusterError `BACKUP_NOT_FOUND`, `BACKUP_DAMAGED` */
  async get(name: SegmentName, signal: AbortSignal): Promise<readonly HistoryRecord[]> {
    const key = segmentKeyOf(name)
    return readContent(name, await inflate(key, await readBytes(this.#store, key, signal)))
  }

  deleteAll(names: readonly SegmentName[], signal: AbortSignal): Promise<void> {
    return deleteAllIn(this.#store, names.map(segmentKeyOf), signal)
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
      .sort(byAge)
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
      .sort(byRange)
  }

  /** The segments of each of these folders. Later folders are listed ahead. */
  inFolders(
    timeline: Timeline,
    folders: readonly number[],
    signal: AbortSignal,
  ): AsyncGenerator<readonly SegmentName[]> {
    return fetchAhead(folders, (folder) => this.segments(timeline, folder, signal))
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

/** Orders timelines, the oldest first. */
export const byAge = (a: Timeline, b: Timeline): number =>
  compareHistoryPositions({ ...a, index: 0 }, { ...b, index: 0 })

/** Orders segments by their first index. */
export const byRange = (a: SegmentName, b: SegmentName): number => a.first - b.first || a.last - b.last

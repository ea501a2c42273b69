import type { HistoryRecord } from '@dbcluster/protocol'
import { type PurgeMark, purgedIndexOf } from '../../catalog/purge-mark.js'
import { fetchAhead } from '../../store/fetch-ahead.js'
import { entryNotFound } from '../../store/store-errors.js'
import { byAge, byRange, HistoryStore } from '../history-store.js'
import { damagedEntry, type Segment } from '../segment.js'
import {
  folderIndexOf,
  historyFolderOf,
  lastWriteOf,
  type SegmentName,
  segmentKeyOf,
  type Timeline,
  timelineFolderOf,
} from '../segment-name.js'
import { packKeyOf } from './pack-name.js'
import type { PackStore } from './pack-store.js'

/** A segment that no merge has written yet. */
interface PackedRun {
  readonly name: SegmentName
  /** The keys of the packs that have its parts. */
  readonly packs: readonly string[]
}

/** What the packs have of a database. */
interface Packed {
  readonly runs: readonly PackedRun[]
  readonly purges: readonly PurgeMark[]
}

/**
 * Opens the history of a database with all that is still in packs, and without what a recent purge covers. It lists the packs before any
 * segment, and a merge deletes them last. So it misses nothing that a merge moves meanwhile.
 * @throws DbClusterError `BACKUP_STORE_FAILED`
 */
export const openWholeHistory = async (
  packs: PackStore,
  { networks, database }: { readonly networks: readonly string[]; readonly database: string },
  signal: AbortSignal,
): Promise<HistoryStore> => {
  const history = new WholeHistory(packs)
  await Promise.all(networks.map((network) => history.listPacks({ network, database }, signal)))
  return history
}

const findRuns = async (
  packs: PackStore,
  { network, database }: Pick<Timeline, 'network' | 'database'>,
  signal: AbortSignal,
): Promise<Packed> => {
  const { series, purges } = await packs.list(network, signal)
  const runs: PackedRun[] = []
  for await (const [one, newest] of fetchAhead(series, async (of) => [of, await packs.newest(of, signal)] as const)) {
    if (typeof newest === 'string') continue
    for (const { name, parts } of newest.runsIn(historyFolderOf(network, database))) {
      const numbers = one.packs.filter((number) => (parts >> BigInt(number)) % 2n === 1n)
      runs.push({ name, packs: numbers.map((number) => packKeyOf(one.folder, number)) })
    }
  }
  return { runs, purges }
}

/** The counts may be too high: only the entries would show how many follow the index. */
const nameAfter = (name: SegmentName, index: number): SegmentName => {
  if (name.first > index) return name
  const hasWrites = (lastWriteOf(name)?.last ?? 0) > index
  return { ...name, first: index + 1, ...(!hasWrites && { writes: 0, bytes: 0, lastWrite: undefined }) }
}

/** Shows each run as the segment that a merge will make of it. */
class WholeHistory extends HistoryStore {
  readonly #packs: PackStore
  /** These two by the key of a segment. */
  readonly #runs = new Map<string, PackedRun>()
  /** For a segment that is shown without its purged part: where its entries are. */
  readonly #sources = new Map<string, SegmentName>()
  /** By network. */
  readonly #purges = new Map<string, readonly PurgeMark[]>()
  #hasListedAgain = false

  constructor(packs: PackStore) {
    super(packs.store)
    this.#packs = packs
  }

  async listPacks(of: Pick<Timeline, 'network' | 'database'>, signal: AbortSignal): Promise<void> {
    const { runs, purges } = await findRuns(this.#packs, of, signal)
    for (const run of runs) this.#runs.set(segmentKeyOf(run.name), run)
    this.#purges.set(of.network, purges)
  }

  override async timelines(
    of: Pick<Timeline, 'network' | 'database'>,
    signal: AbortSignal,
  ): Promise<readonly Timeline[]> {
    const packed = this.#namesIn(historyFolderOf(of.network, of.database)).map(({ timeline }) => timeline)
    return unique([...(await super.timelines(of, signal)), ...packed], timelineFolderOf).sort(byAge)
  }

  override async folders(timeline: Timeline, signal: AbortSignal): Promise<readonly number[]> {
    const packed = this.#namesIn(timelineFolderOf(timeline)).map(({ first }) => folderIndexOf(first))
    return [...new Set([...(await super.folders(timeline, signal)), ...packed])].sort((a, b) => a - b)
  }

  override async segments(timeline: Timeline, folder: number, signal: AbortSignal): Promise<readonly SegmentName[]> {
    const packed = this.#namesIn(timelineFolderOf(timeline)).filter(({ first }) => folderIndexOf(first) === folder)
    const purged = purgedIndexOf(timeline, this.#purges.get(timeline.network) ?? [])
    const kept = [...(await super.segments(timeline, folder, signal)), ...packed].flatMap((source) => {
      if (source.last <= purged) return []
      const name = nameAfter(source, purged)
      if (name !== source) this.#sources.set(segmentKeyOf(name), source)
      return name
    })
    const names = unique(kept, segmentKeyOf).sort(byRange)
    if (this.#hasListedAgain || !hasHole(names)) return names
    // A pack and a large segment may have followed each other since the packs were listed.
    this.#hasListedAgain = true
    await this.listPacks(timeline, signal)
    return this.segments(timeline, folder, signal)
  }

  override async get(name: SegmentName, signal: AbortSignal): Promise<readonly HistoryRecord[]> {
    const source = this.#sources.get(segmentKeyOf(name)) ?? name
    const run = this.#runs.get(segmentKeyOf(source))
    if (run === undefined) return (await super.get(source, signal)).filter(({ index }) => index >= name.first)
    const parts: Segment[] = []
    let damaged: string | undefined
    const read = async (key: string) => [key, await this.#packs.get(key, signal)] as const
    for await (const [key, pack] of fetchAhead(run.packs, read)) {
      if (pack === 'damaged') damaged = key
      else if (pack !== 'gone') parts.push(...pack.segmentsIn(timelineFolderOf(name.timeline)))
    }
    const records = recordsIn(name, parts) ?? recordsIn(name, [...parts, ...(await this.#merged(name, signal))])
    if (records !== undefined) return records
    if (damaged !== undefined) throw damagedEntry(damaged, 'it cannot be read')
    throw entryNotFound(segmentKeyOf(name), this.#packs.store.place)
  }

  /** What merges have made of a run since it was listed. */
  async #merged(run: SegmentName, signal: AbortSignal): Promise<readonly Segment[]> {
    const names = await super.segments(run.timeline, folderIndexOf(run.first), signal)
    const overlapping = names.filter(({ first, last }) => first <= run.last && last >= run.first)
    return Promise.all(overlapping.map(async (name) => ({ name, records: await super.get(name, signal) })))
  }

  #namesIn(folder: string): readonly SegmentName[] {
    return [...this.#runs].flatMap(([key, { name }]) => (key.startsWith(`${folder}/`) ? name : []))
  }
}

/** The entries of a range, each once. Undefined unless the parts cover it. */
const recordsIn = ({ first, last }: SegmentName, parts: readonly Segment[]): readonly HistoryRecord[] | undefined => {
  const records: HistoryRecord[] = []
  let end = first - 1
  for (const part of parts.toSorted((a, b) => byRange(a.name, b.name))) {
    if (part.name.first > end + 1) break
    for (const record of part.records) if (record.index > end && record.index <= last) records.push(record)
    end = Math.max(end, part.name.last)
  }
  return end >= last ? records : undefined
}

const hasHole = (sorted: readonly SegmentName[]): boolean => {
  let end = Number.POSITIVE_INFINITY
  return sorted.some(({ first, last }, at) => {
    const isBehindHole = first > end + 1
    end = at === 0 ? last : Math.max(end, last)
    return isBehindHole
  })
}

const unique = <T>(items: readonly T[], keyOf: (item: T) => string): T[] => [
  ...new Map(items.map((item) => [keyOf(item), item])).values(),
]

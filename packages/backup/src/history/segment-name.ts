import { formatStamp, parseStamp } from '../catalog/stamp.js'

/** One Raft log of a database. A deletion, a replacement and a recovery each begin a new one. */
export interface Timeline {
  /** Id of the network. */
  readonly network: string
  /** Internal name: `myapp_users`. */
  readonly database: string
  readonly generation: number
  readonly clusterId: string
  readonly recovery: number
}

/** The part of a log that a segment covers. */
export interface SegmentRange {
  /** The segment has every entry from this index to `last` that may write. */
  readonly first: number
  readonly last: number
  /** Every write that was acknowledged before this time has an index up to `last`. */
  readonly throughMs: number
  /** The number of its entries. */
  readonly writes: number
  /** The size of their commands, before compression. */
  readonly bytes: number
  /** Of a merged segment that ends in parts without writes: the end of the last part with one. Also set if a write may be later than `throughMs`. See {@link lastWriteOf}. */
  readonly lastWrite?: SegmentEnd | undefined
}

/** Where a segment ends. */
export type SegmentEnd = Pick<SegmentRange, 'last' | 'throughMs'>

/** What the key of a segment says. */
export interface SegmentName extends SegmentRange {
  readonly timeline: Timeline
}

/** The file that a database begins from stands for this entry of its log. */
export const SEED_INDEX = 1

/** A segment has about so many bytes of commands at most. One larger entry is a segment of its own. */
export const SEGMENT_MAX_BYTES = 4 * 1024 * 1024

/** Where all histories are. */
const HISTORY = 'history'
/** A folder has the segments that begin within so many indexes, so that no listing is long. */
const FOLDER_INDEXES = 10_000
/** Numbers in keys have a fixed width, so that keys sort by them. */
const INDEX_DIGITS = 12

/** `g1-9f3c…-0` */
const TIMELINE = /^g([1-9]\d*)-([0-9a-zA-Z]+)-(\d+)$/
/** `000000005801-000000005812-20261217T163837123Z-9-1204.gz`. Index and time of `lastWrite` may follow the bytes. */
const SEGMENT = /\/(\d+)-(\d+)-(\d{8}T\d{9}Z)-(\d+)-(\d+)(?:-(\d+)-(\d{8}T\d{9}Z))?\.gz$/

/** No write of a segment is later than this. Undefined if it has none. */
export const lastWriteOf = ({ writes, last, throughMs, lastWrite }: SegmentRange): SegmentEnd | undefined =>
  writes === 0 ? undefined : (lastWrite ?? { last, throughMs })

/** Where the histories of a network are, or the timelines of one of its databases. */
export const historyFolderOf = (network: string, database?: string): string =>
  `${HISTORY}/${network}${database === undefined ? '' : `/${database}`}`

/** Where the segments of a timeline are. */
export const timelineFolderOf = ({ network, database, generation, clusterId, recovery }: Timeline): string =>
  `${historyFolderOf(network, database)}/g${generation}-${clusterId}-${recovery}`

/** The timeline that a folder of a database holds; undefined for any other name. */
export const parseTimeline = (of: Pick<Timeline, 'network' | 'database'>, folder: string): Timeline | undefined => {
  const [, generation, clusterId, recovery] = TIMELINE.exec(folder) ?? []
  if (clusterId === undefined) return undefined
  return { ...of, generation: Number(generation), clusterId, recovery: Number(recovery) }
}

/** The first index of the folder in which a segment is if it begins at this index. */
export const folderIndexOf = (index: number): number => index - (index % FOLDER_INDEXES)

/** The folder of a timeline that begins at this index. */
export const segmentFolderOf = (timeline: Timeline, folderIndex: number): string =>
  `${timelineFolderOf(timeline)}/${padded(folderIndex)}`

/** `history/NETWORK/DATABASE/gGENERATION-CLUSTERID-RECOVERY/FOLDER/FIRST-LAST-TIME-WRITES-BYTES.gz` */
export const segmentKeyOf = ({ timeline, first, last, throughMs, writes, bytes, lastWrite }: SegmentName): string => {
  const ending = lastWrite === undefined ? '' : `-${lastWrite.last}-${formatStamp(lastWrite.throughMs)}`
  return `${segmentFolderOf(timeline, folderIndexOf(first))}/${padded(first)}-${padded(last)}-${formatStamp(throughMs)}-${writes}-${bytes}${ending}.gz`
}

/** The segment of a timeline that has this key; undefined for anything else. */
export const parseSegmentKey = (timeline: Timeline, key: string): SegmentName | undefined => {
  const [, first, last, stamp = '', writes, bytes, writeIndex, writeStamp] = SEGMENT.exec(key) ?? []
  const throughMs = parseStamp(stamp)
  if (throughMs === undefined) return undefined
  const writeMs = writeStamp === undefined ? undefined : parseStamp(writeStamp)
  return {
    ...{ timeline, first: Number(first), last: Number(last), throughMs, writes: Number(writes), bytes: Number(bytes) },
    ...(writeMs !== undefined && { lastWrite: { last: Number(writeIndex), throughMs: writeMs } }),
  }
}

/** The same for a key of any timeline. */
export const parseSegmentName = (key: string): SegmentName | undefined => {
  const [, network = '', database = '', folder = ''] = key.split('/')
  const timeline = parseTimeline({ network, database }, folder)
  return timeline && parseSegmentKey(timeline, key)
}

const padded = (index: number): string => String(index).padStart(INDEX_DIGITS, '0')

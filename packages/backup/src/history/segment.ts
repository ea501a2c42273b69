import { promisify } from 'node:util'
import { gunzip, gzip } from 'node:zlib'
import { DbClusterError, type EntryOutcome, type HistoryRecord, versionTooOld } from '@dbcluster/protocol'
import { type SegmentName, type SegmentRange, segmentKeyOf } from './segment-name.js'

/** Raised when an older version could not read what a newer one writes. */
const SEGMENT_FORMAT = 1

/** Index, term, time, length of the command, outcome, `machineMs` and `notBeforeMs`. Index and time count from the entry before, which compresses better. */
type EntryHead = readonly [number, number, number, number, (EntryOutcome | null)?, number?, (number | null)?]

/** The first line of a segment, as JSON. The commands follow it without separators. */
interface Head {
  readonly format: number
  /** The key, so that a misplaced file does not pass for another part of the log. */
  readonly key: string
  readonly entries: readonly EntryHead[]
}

/** The entries of a range of a log. */
export interface Segment {
  readonly name: SegmentName
  readonly records: readonly HistoryRecord[]
}

/** What the name of a segment says about its entries. */
export const sizeOf = (records: readonly HistoryRecord[]): Pick<SegmentRange, 'writes' | 'bytes'> => ({
  writes: records.length,
  bytes: records.reduce((sum, { command }) => sum + command.length, 0),
})

/** The part of a segment after an index; undefined if it ends there or before. */
export const partAfter = (segment: Segment, index: number): Segment | undefined => {
  const { name } = segment
  if (name.last <= index) return undefined
  if (name.first > index) return segment
  const records = segment.records.filter((record) => record.index > index)
  const lastWrite = records.length > 0 ? name.lastWrite : undefined
  return { name: { ...name, first: index + 1, ...sizeOf(records), lastWrite }, records }
}

/** The content of a segment, before compression. */
export const contentOf = ({ name, records }: Segment): Buffer => {
  const entries = records.map(
    ({ index, term, appendedAtMs, command, outcome, machineMs, notBeforeMs }, at): EntryHead => {
      const before = records[at - 1] ?? { index: 0, appendedAtMs: 0 }
      const numbers = [index - before.index, term, appendedAtMs - before.appendedAtMs, command.length] as const
      if (machineMs !== undefined) return [...numbers, outcome ?? null, machineMs, notBeforeMs ?? null]
      return outcome === undefined ? numbers : [...numbers, outcome]
    },
  )
  const head: Head = { format: SEGMENT_FORMAT, key: segmentKeyOf(name), entries }
  return Buffer.concat([Buffer.from(`${JSON.stringify(head)}\n`), ...records.map((one) => one.command)])
}

/** @throws DbClusterError `BACKUP_DAMAGED`, `VERSION_TOO_OLD` */
export const readContent = (name: SegmentName, content: Buffer): readonly HistoryRecord[] => {
  const key = segmentKeyOf(name)
  const { head, rest: commands } = splitLine<Head>(key, content)
  if (head.format > SEGMENT_FORMAT) throw versionTooOld(`the segment ${key}`, head.format, SEGMENT_FORMAT)
  if (head.key !== key) throw misplacedEntry(key)
  let [index, appendedAtMs, end] = [0, 0, 0]
  const records = head.entries.map(([indexStep, term, timeStep, bytes, outcome, machineMs, notBeforeMs]) => {
    index += indexStep
    appendedAtMs += timeStep
    end += bytes
    const extras = {
      ...(outcome && { outcome }),
      ...(machineMs && { machineMs, notBeforeMs: notBeforeMs ?? undefined }),
    }
    return { index, term, appendedAtMs, command: commands.subarray(end - bytes, end), ...extras }
  })
  if (end !== commands.length) throw damagedEntry(key, `it has ${commands.length} bytes of commands, not ${end}`)
  return records
}

/** Compresses a segment or a pack. The checksum of gzip covers all of it. */
export const deflate = (content: Buffer): Promise<Buffer> => promisify(gzip)(content)

/** @throws DbClusterError `BACKUP_DAMAGED` */
export const inflate = (key: string, stored: Uint8Array): Promise<Buffer> =>
  promisify(gunzip)(stored).catch((cause: Error) => {
    throw damagedEntry(key, cause.message)
  })

/** The JSON in the first line of a content, and what follows. @throws DbClusterError `BACKUP_DAMAGED` */
export const splitLine = <T>(key: string, content: Buffer): { readonly head: T; readonly rest: Buffer } => {
  const lineEnd = content.indexOf('\n')
  try {
    return { head: JSON.parse(content.toString('utf8', 0, lineEnd)) as T, rest: content.subarray(lineEnd + 1) }
  } catch {
    throw damagedEntry(key, 'its first line is not JSON')
  }
}

/** The error for a segment or a pack that cannot be read. */
export const damagedEntry = (
  key: string,
  reason: string,
  hint = 'restore an earlier moment, or a later backup; `dbcluster backup now` makes a new image',
): DbClusterError =>
  new DbClusterError('BACKUP_DAMAGED', `the part ${key} of the history is damaged: ${reason}`, {
    hint,
    details: { key },
  })

/** The error for a segment or a pack whose first line has another key. */
export const misplacedEntry = (key: string): DbClusterError =>
  damagedEntry(
    key,
    'it was written under another name',
    'somebody has copied or renamed it. Move all such files out of the store',
  )

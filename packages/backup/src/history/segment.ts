import { promisify } from 'node:util'
import { gunzip, gzip } from 'node:zlib'
import { DbClusterError, type EntryOutcome, type HistoryRecord, versionTooOld } from '@dbcluster/protocol'
import { type SegmentName, segmentKeyOf } from './segment-name.js'

/** Raised when an older version could not read what a newer one writes. */
const SEGMENT_FORMAT = 1

/** Index, term, time, length of the command, and outcome. Index and time count from the entry before, which compresses better. */
type EntryHead = readonly [number, number, number, number, EntryOutcome?]

/** The first line of a segment, as JSON. The commands follow it without separators. */
interface Head {
  readonly format: number
  /** The key, so that a file in a wrong place does not pass for another part of the log. */
  readonly key: string
  readonly entries: readonly EntryHead[]
}

/** The content of a segment. The checksum of gzip covers all of it. */
export const encodeSegment = (name: SegmentName, records: readonly HistoryRecord[]): Promise<Uint8Array> => {
  const entries = records.map(({ index, term, appendedAtMs, command, outcome }, at): EntryHead => {
    const before = records[at - 1] ?? { index: 0, appendedAtMs: 0 }
    const numbers = [index - before.index, term, appendedAtMs - before.appendedAtMs, command.length] as const
    return outcome === undefined ? numbers : [...numbers, outcome]
  })
  const head: Head = { format: SEGMENT_FORMAT, key: segmentKeyOf(name), entries }
  return promisify(gzip)(
    Buffer.concat([Buffer.from(`${JSON.stringify(head)}\n`), ...records.map((one) => one.command)]),
  )
}

/** @throws DbClusterError `BACKUP_DAMAGED`, `VERSION_TOO_OLD` */
export const decodeSegment = async (name: SegmentName, stored: Uint8Array): Promise<readonly HistoryRecord[]> => {
  const key = segmentKeyOf(name)
  const { head, commands } = await split(stored).catch((cause: unknown) => {
    throw damaged(key, cause instanceof Error ? cause.message : String(cause))
  })
  if (head.format > SEGMENT_FORMAT) throw versionTooOld(`the segment ${key}`, head.format, SEGMENT_FORMAT)
  if (head.key !== key) throw damaged(key, 'it was written under another name')
  let [index, appendedAtMs, end] = [0, 0, 0]
  const records = head.entries.map(([indexStep, term, timeStep, bytes, outcome]) => {
    index += indexStep
    appendedAtMs += timeStep
    end += bytes
    return { index, term, appendedAtMs, command: commands.subarray(end - bytes, end), ...(outcome && { outcome }) }
  })
  if (end !== commands.length) throw damaged(key, `it has ${commands.length} bytes of commands, not ${end}`)
  return records
}

const split = async (stored: Uint8Array): Promise<{ readonly head: Head; readonly commands: Buffer }> => {
  const content = await promisify(gunzip)(stored)
  const lineEnd = content.indexOf('\n')
  return { head: JSON.parse(content.toString('utf8', 0, lineEnd)) as Head, commands: content.subarray(lineEnd + 1) }
}

const damaged = (key: string, reason: string): DbClusterError =>
  new DbClusterError('BACKUP_DAMAGED', `the segment ${key} of the history is damaged: ${reason}`, {
    hint: 'restore an earlier moment, or a later backup; `dbcluster backup now` makes a new image',
    details: { key },
  })

import { versionTooOld } from '@dbcluster/protocol'
import { contentOf, inflate, misplacedEntry, readContent, type Segment, splitLine } from '../segment.js'
import { parseSegmentName, type SegmentName, segmentKeyOf } from '../segment-name.js'
import type { Run } from './runs.js'

/** Raised when an older version could not read what a newer one writes. */
const PACK_FORMAT = 1

/** The first line of a pack, as JSON. The contents of its segments follow without separators. */
interface Head {
  readonly format: number
  /** So that a file under a wrong key does not pass for another pack. */
  readonly key: string
  /** The key and the length of each segment. */
  readonly segments: readonly (readonly [string, number])[]
  /** Of all packs of the series up to this one: the key of each run, and a bit for each pack that has a part of it, in hex. */
  readonly index: readonly (readonly [string, string])[]
}

/** A run, with a bit for each pack that has a part of it. */
export type IndexedRun = Run<bigint>

/** A pack that was read. The folders are those of `historyFolderOf` and `timelineFolderOf`. */
export interface Pack {
  /** The runs of the series up to this pack that belong below a folder. */
  runsIn(folder: string): readonly IndexedRun[]
  /** The segments of this pack that belong there. */
  segmentsIn(folder: string): readonly Segment[]
}

/** The content of a pack, before compression. */
export const packContentOf = (key: string, segments: readonly Segment[], runs: readonly IndexedRun[]): Buffer => {
  const parts = segments.map((segment) => ({ key: segmentKeyOf(segment.name), content: contentOf(segment) }))
  const head: Head = {
    format: PACK_FORMAT,
    key,
    segments: parts.map((part) => [part.key, part.content.length]),
    index: runs.map(({ name, parts: packs }) => [segmentKeyOf(name), packs.toString(16)]),
  }
  return Buffer.concat([Buffer.from(`${JSON.stringify(head)}\n`), ...parts.map(({ content }) => content)])
}

/** @throws DbClusterError `BACKUP_DAMAGED`, `VERSION_TOO_OLD` */
export const decodePack = async (key: string, stored: Uint8Array): Promise<Pack> => {
  const { head, rest } = splitLine<Head>(key, await inflate(key, stored))
  if (head.format > PACK_FORMAT) throw versionTooOld(`the pack ${key}`, head.format, PACK_FORMAT)
  if (head.key !== key) throw misplacedEntry(key)
  const nameIn = (folder: string, of: string): SegmentName | undefined =>
    of.startsWith(`${folder}/`) ? parseSegmentName(of) : undefined
  return {
    runsIn: (folder) =>
      head.index.flatMap(([of, packs]) => {
        const name = nameIn(folder, of)
        return name === undefined ? [] : { name, parts: BigInt(`0x${packs}`) }
      }),
    segmentsIn: (folder) => {
      let end = 0
      return head.segments.flatMap(([of, length]) => {
        end += length
        const name = nameIn(folder, of)
        // A part of the pack's buffer would keep all of it in memory.
        return name === undefined
          ? []
          : { name, records: readContent(name, Buffer.from(rest.subarray(end - length, end))) }
      })
    },
  }
}

import { closeSync, openSync, readSync } from 'node:fs'
import {
  appendCommit,
  emptyFrameIndex,
  type FrameIndex,
  filePieces,
  pageBytesOf,
  transferFailure,
} from '@dbcluster/base'
import { newSalts } from '../internals/delta-wal.js'
import { bytesOf } from '../internals/replica-files.js'

/**
 * Writes a new WAL that turns one SQLite file into another, without a sync. Only its last commit is a state of the database.
 * @throws the system's error; DbClusterError `CONFLICT` if the files have different page sizes
 */
export const writeDifference = async (
  { from, to, wal }: Readonly<Record<'from' | 'to' | 'wal', string>>,
  storeId: string,
): Promise<FrameIndex> => {
  const descriptors: number[] = []
  const opened = (path: string, flags: string): number =>
    descriptors[descriptors.push(openSync(path, flags, 0o600)) - 1] as number
  try {
    const [older, target] = [opened(from, 'r'), opened(wal, 'wx')]
    let [index, position] = [undefined as FrameIndex | undefined, 0]
    for await (const piece of filePieces(to)) {
      const before = Buffer.alloc(piece.length)
      const known = readSync(older, before, 0, before.length, position)
      index ??= emptyFrameIndex(pageBytesOf(before), newSalts(storeId))
      const { pageBytes } = index
      if (piece.length % pageBytes !== 0 || (position === 0 && pageBytesOf(piece) !== pageBytes))
        throw transferFailure('its pages have another size')
      const changed = []
      for (let at = 0; at < piece.length; at += pageBytes) {
        const [page, content] = [(position + at) / pageBytes + 1, piece.subarray(at, at + pageBytes)]
        // Page 1 gives equal files a commit too.
        if (page === 1 || at >= known || !content.equals(before.subarray(at, at + pageBytes)))
          changed.push({ page, content })
      }
      if (changed.length > 0) appendCommit(target, index, { pages: bytesOf(to) / pageBytes, changed })
      position += piece.length
    }
    if (index === undefined) throw transferFailure('its file is empty')
    return index
  } finally {
    for (const descriptor of descriptors) closeSync(descriptor)
  }
}

/**
 * Moves files between nodes. The receiver fetches their contents as one series of bytes, piece by piece, so neither side holds more than
 * a piece, and other messages pass between two pieces. The caller sends the requests, and syncs the files that must be durable.
 */
import { appendFileSync, closeSync, openSync, read } from 'node:fs'
import { appendFile } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { COPY_PIECE_BYTES, DbClusterError } from '@dbcluster/protocol'

/** A part up to this size goes to the page cache faster than to the thread pool. */
const SMALL_PART_BYTES = 64 * 1024

/** Only the read takes a turn of the thread pool, which costs more than opening the file. */
const readAt = promisify(read)

/** Files whose contents follow each other in this order. Their names are paths below the directory. */
export interface FileSeries {
  readonly directory: string
  readonly files: readonly { readonly name: string; readonly bytes: number }[]
}

/** The size of some files together. */
export const totalBytes = (files: readonly { readonly bytes: number }[]): number =>
  files.reduce((sum, { bytes }) => sum + bytes, 0)

/** The sender's side: reads the piece that begins at an offset. @throws DbClusterError `CONFLICT` if a file has become shorter */
export const readPiece = async (series: FileSeries, offset: number): Promise<Buffer> => {
  const piece = Buffer.alloc(pieceBytes(series, offset))
  for (const { name, position, part } of partsOf(series, piece, offset)) {
    if (part.length === 0) continue
    const file = openSync(join(series.directory, name), 'r')
    const { bytesRead } = await readAt(file, part, 0, part.length, position).finally(() => closeSync(file))
    if (bytesRead < part.length) throw transferFailure(`${name} has changed`)
  }
  return piece
}

/** The receiver's side: makes the files, whose folders must exist. @throws DbClusterError `CONFLICT` if a piece has the wrong size */
export const fetchFiles = async (
  series: FileSeries,
  fetchPiece: (offset: number) => Promise<Uint8Array>,
): Promise<void> => {
  // Files that are all empty have one empty piece.
  const end = Math.max(1, totalBytes(series.files))
  for (let offset = 0; offset < end; offset += COPY_PIECE_BYTES) {
    const piece = await fetchPiece(offset)
    if (piece.length !== pieceBytes(series, offset))
      throw transferFailure(`the piece at byte ${offset} has ${piece.length} bytes`)
    for (const { name, part } of partsOf(series, piece, offset)) {
      const append = part.length > SMALL_PART_BYTES ? appendFile : appendFileSync
      await append(join(series.directory, name), part, { mode: 0o600 })
    }
  }
}

/** The error of a transfer that did not give the sender's files. */
export const transferFailure = (reason: string): DbClusterError =>
  new DbClusterError('CONFLICT', `a copy has failed: ${reason}`)

const pieceBytes = ({ files }: FileSeries, offset: number): number =>
  Math.max(0, Math.min(COPY_PIECE_BYTES, totalBytes(files) - offset))

/** Splits a piece into the parts of its files. An empty file has an empty part. */
function* partsOf({ files }: FileSeries, piece: Uint8Array, offset: number) {
  let start = -offset
  for (const { name, bytes } of files) {
    const [from, to] = [Math.max(0, start), Math.min(piece.length, start + bytes)]
    if (from <= to) yield { name, position: from - start, part: piece.subarray(from, to) }
    start += bytes
  }
}

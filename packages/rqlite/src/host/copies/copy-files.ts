import { createHash } from 'node:crypto'
import { appendFileSync, closeSync, mkdirSync, openSync, read, readdirSync, statSync } from 'node:fs'
import { appendFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { syncLocalPath } from '@dbcluster/base'
import { DbClusterError } from '@dbcluster/protocol'
import { COPY_PIECE_BYTES, type CopyPiece } from '@dbcluster/protocol/internal'
import { linkOrCopy } from '../../internals/replica-files.js'

/* Brings rqlited's directory to another node. The contents of its files travel as one series of bytes, in pieces with a checksum each. */

const SMALL_PART_BYTES = 64 * 1024

/** Only the read takes a turn of the thread pool, which costs more than opening the file. */
const readAt = promisify(read)

type CopiedFile = CopyPiece['files'][number]

/** The files below a directory, sorted. The index of the write-ahead log is left out, because readers change it and SQLite rebuilds it. */
export const filesIn = (data: string): CopiedFile[] => {
  const files = new Map<bigint, CopiedFile>()
  for (const name of readdirSync(data, { recursive: true, encoding: 'utf8' }).sort()) {
    const found = name.endsWith('-shm')
      ? undefined
      : statSync(join(data, name), { bigint: true, throwIfNoEntry: false })
    if (!found?.isFile() || (name.endsWith('-wal') && found.size === 0n)) continue
    const names = [...(files.get(found.ino)?.names ?? []), name]
    files.set(found.ino, { names, bytes: Number(found.size), version: `${found.ino} ${found.mtimeNs}` })
  }
  return [...files.values()]
}

export const totalBytes = (files: readonly CopiedFile[]): number => files.reduce((sum, { bytes }) => sum + bytes, 0)

/** Reads the piece that begins at an offset. */
export const readPiece = async (data: string, offset: number): Promise<CopyPiece> => {
  const files = filesIn(data)
  const content = Buffer.alloc(pieceBytes(files, offset))
  for (const { name, position, part } of partsOf({ files, content }, offset)) {
    if (part.length === 0) continue
    const file = openSync(join(data, name), 'r')
    const { bytesRead } = await readAt(file, part, 0, part.length, position).finally(() => closeSync(file))
    if (bytesRead < part.length) throw failure(`${name} has changed`)
  }
  return { files, content, sha256: hashOf(content) }
}

/**
 * Fetches all pieces into a new directory, and syncs it.
 * @throws DbClusterError `CONFLICT` if a piece is damaged, or the source's files change
 */
export const receiveFiles = async (data: string, fetchPiece: (offset: number) => Promise<CopyPiece>): Promise<void> => {
  const first = await fetchPiece(0)
  const { files } = first
  const paths = files.flatMap(({ names }) => names.map((name) => join(data, name)))
  const folders = new Set(paths.flatMap((path) => foldersOf(path, data)))
  for (const folder of folders) mkdirSync(folder, { recursive: true, mode: 0o700 })
  for (let offset = 0; offset < totalBytes(files); offset += COPY_PIECE_BYTES) {
    const piece = offset === 0 ? first : await fetchPiece(offset)
    if (JSON.stringify(piece.files) !== JSON.stringify(files)) throw failure('the files of its source have changed')
    if (piece.content.length !== pieceBytes(files, offset) || hashOf(piece.content) !== piece.sha256)
      throw failure(`the piece at byte ${offset} does not match its checksum`)
    for (const { name, part } of partsOf(piece, offset)) await append(join(data, name), part)
  }
  for (const {
    names: [name = '', ...links],
  } of files)
    for (const link of links) await linkOrCopy(join(data, name), join(data, link))
  await Promise.all([...paths, ...folders].map(syncLocalPath))
}

/** A small part goes to the page cache faster than to the thread pool. */
const append = (path: string, part: Uint8Array): Promise<void> | void =>
  (part.length > SMALL_PART_BYTES ? appendFile : appendFileSync)(path, part, { mode: 0o600 })

/** Splits a piece into the parts of its files. An empty file has an empty part. */
function* partsOf({ files, content }: Pick<CopyPiece, 'files' | 'content'>, offset: number) {
  let start = -offset
  for (const {
    names: [name = ''],
    bytes,
  } of files) {
    const [from, to] = [Math.max(0, start), Math.min(content.length, start + bytes)]
    if (from <= to) yield { name, position: from - start, part: content.subarray(from, to) }
    start += bytes
  }
}

const pieceBytes = (files: readonly CopiedFile[], offset: number): number =>
  Math.max(0, Math.min(COPY_PIECE_BYTES, totalBytes(files) - offset))

const foldersOf = (path: string, top: string): readonly string[] =>
  path.length <= top.length ? [] : [dirname(path), ...foldersOf(dirname(path), top)]

const hashOf = (content: Uint8Array): string => createHash('sha256').update(content).digest('hex')

const failure = (reason: string): DbClusterError => new DbClusterError('CONFLICT', `a copy has failed: ${reason}`)

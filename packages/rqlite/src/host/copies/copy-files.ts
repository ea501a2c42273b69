/** Brings rqlited's directory to another node. Each piece has a checksum, and lists all files, so the receiver notices a change of its source. */
import { hash } from 'node:crypto'
import { mkdirSync, readdirSync, statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { type FileSeries, fetchFiles, pageSumsPath, readPiece, syncLocalPath, transferFailure } from '@dbcluster/base'
import type { CopyPiece } from '@dbcluster/protocol'
import { linkOrCopy } from '../../internals/replica-files.js'

type CopiedFile = CopyPiece['files'][number]

/** The files below a directory, sorted. The index of the write-ahead log and the page sums are left out, because readers change and rebuild them. */
export const filesIn = (data: string): CopiedFile[] => {
  const files = new Map<bigint, CopiedFile>()
  for (const name of readdirSync(data, { recursive: true, encoding: 'utf8' }).sort()) {
    const found =
      name.endsWith('-shm') || name.endsWith(pageSumsPath(''))
        ? undefined
        : statSync(join(data, name), { bigint: true, throwIfNoEntry: false })
    if (!found?.isFile() || (name.endsWith('-wal') && found.size === 0n)) continue
    const names = [...(files.get(found.ino)?.names ?? []), name]
    files.set(found.ino, { names, bytes: Number(found.size), version: `${found.ino} ${found.mtimeNs}` })
  }
  return [...files.values()]
}

/** Reads the piece of a directory that begins at an offset. */
export const readCopyPiece = async (data: string, offset: number): Promise<CopyPiece> => {
  const files = filesIn(data)
  const content = await readPiece(seriesOf(data, files), offset)
  return { files, content, sha256: hash('sha256', content) }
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
  await fetchFiles(seriesOf(data, files), async (offset) => {
    const piece = offset === 0 ? first : await fetchPiece(offset)
    if (JSON.stringify(piece.files) !== JSON.stringify(files))
      throw transferFailure('the files of its source have changed')
    if (hash('sha256', piece.content) !== piece.sha256)
      throw transferFailure(`the piece at byte ${offset} does not match its checksum`)
    return piece.content
  })
  for (const {
    names: [name = '', ...links],
  } of files)
    for (const link of links) await linkOrCopy(join(data, name), join(data, link))
  await Promise.all([...paths, ...folders].map(syncLocalPath))
}

/** A file with hard links travels once, under its first name. */
const seriesOf = (directory: string, files: readonly CopiedFile[]): FileSeries => ({
  directory,
  files: files.map(({ names: [name = ''], bytes }) => ({ name, bytes })),
})

const foldersOf = (path: string, top: string): readonly string[] =>
  path.length <= top.length ? [] : [dirname(path), ...foldersOf(dirname(path), top)]

/*
 * The checksums of all pages of a database file. A large file has them in a list beside it. That list is only a cache: it counts if it
 * gives the checksum of the whole file, and one pass over the file rebuilds it. So it needs no seal and no sync.
 */
import { readFileSync, statSync, writeFileSync } from 'node:fs'
import { filePieces } from '../file-pieces.js'
import { DATABASE_HEADER, pageBytesOf } from './file-format.js'
import { fileChecksum, pageChecksum } from './page-checksums.js'

/** A file up to this size has no list. One pass over it takes about 0.1 ms, and a list would take a block of the disk. */
export const UNLISTED_MAX_BYTES = 256 * 1024

/** These errors are a fault of the file. All others are a fault of this process, such as a lack of descriptors. */
const UNREADABLE: ReadonlySet<string | undefined> = new Set(['ENOENT', 'ENOTDIR', 'EISDIR', 'EIO', 'EBADMSG'])

/** The checksums of a file's pages. */
export interface PageSums {
  readonly pageBytes: number
  /** That of page 1 comes first. */
  readonly sums: Uint32Array
}

/** The path of the list of a database file. */
export const pageSumsPath = (path: string): string => `${path}-sums`

/** Whether an error of the file system shows that a file is missing, or that the disk cannot read it. */
export const isUnreadable = (error: unknown): boolean => UNREADABLE.has((error as NodeJS.ErrnoException).code)

/** The checksum of the whole file, as a stop record has it. */
export const checksumOfPages = ({ sums, pageBytes }: PageSums): number => fileChecksum(sums, pageBytes)

/** Reads the list of a database file. @returns undefined unless it gives this checksum of the whole file */
export const readPageSums = (path: string, checksum: number): PageSums | undefined => {
  try {
    const stored = readFileSync(pageSumsPath(path))
    const words = new Uint32Array(stored.buffer.slice(stored.byteOffset, stored.byteOffset + stored.length))
    const found = { pageBytes: words[0] ?? 0, sums: words.subarray(1) }
    return isPageSize(found.pageBytes) && checksumOfPages(found) === checksum ? found : undefined
  } catch {
    return undefined
  }
}

/** Stores the list of a database file, if the file is large. A failure only costs the next reader a pass, so this never throws. */
export const writePageSums = (path: string, { pageBytes, sums }: PageSums): void => {
  if (sums.length * pageBytes <= UNLISTED_MAX_BYTES) return
  const words = new Uint32Array(1 + sums.length)
  words[0] = pageBytes
  words.set(sums, 1)
  try {
    writeFileSync(pageSumsPath(path), words, { mode: 0o600 })
  } catch {
    // The disk is full, or the directory is gone.
  }
}

/**
 * Reads a whole database file, without its write-ahead log. It does not block this process for long.
 * @returns undefined if the file is missing or unreadable, or does not consist of whole pages
 * @throws Error if this process lacks descriptors, memory or permissions; the reason of the signal
 */
export const sumPages = async (path: string, signal?: AbortSignal): Promise<PageSums | undefined> => {
  try {
    const { size } = statSync(path)
    if (size <= UNLISTED_MAX_BYTES) return sumPagesNow(path)
    let [found, bytes] = [undefined as PageSums | undefined, 0]
    for await (const piece of filePieces(path, signal)) {
      found ??= emptySums(piece, size)
      if (found === undefined || bytes % found.pageBytes !== 0 || bytes + piece.length > size) return undefined
      addSums(found, piece, bytes)
      bytes += piece.length
    }
    return bytes === size ? found : undefined
  } catch (error) {
    if (isUnreadable(error)) return undefined
    throw error
  }
}

/** As {@link sumPages}, but it blocks this process, and holds the whole file in memory. */
export const sumPagesNow = (path: string): PageSums | undefined => {
  try {
    const content = readFileSync(path)
    const found = emptySums(content, content.length)
    if (found !== undefined) addSums(found, content, 0)
    return found
  } catch (error) {
    if (isUnreadable(error)) return undefined
    throw error
  }
}

const isPageSize = (bytes: number): boolean => bytes >= 512 && bytes <= 65_536 && (bytes & (bytes - 1)) === 0

const emptySums = (start: Buffer, fileBytes: number): PageSums | undefined => {
  const pageBytes = start.length < DATABASE_HEADER.bytes ? 0 : pageBytesOf(start)
  if (!isPageSize(pageBytes) || fileBytes % pageBytes !== 0) return undefined
  return { pageBytes, sums: new Uint32Array(fileBytes / pageBytes) }
}

const addSums = ({ pageBytes, sums }: PageSums, piece: Buffer, pieceAt: number): void => {
  for (let at = 0; at < piece.length; at += pageBytes) {
    const index = (pieceAt + at) / pageBytes
    sums[index] = pageChecksum(index + 1, piece.subarray(at, at + pageBytes))
  }
}

import { fstatSync, readSync } from 'node:fs'
import {
  DATABASE_HEADER,
  type FileChanges,
  type FrameIndex,
  pageBytesOf,
  patchPage,
  readFramePage,
} from '@dbcluster/base'

/** One delta adds at most so much to a WAL. Larger writes wake their database long before. */
const DELTA_MAX_BYTES = 64 * 1024 * 1024

/** The open files of a sleeper. */
export interface SleeperFiles {
  readonly database: number
  /** Absent before the first delta. */
  readonly wal?: { readonly descriptor: number; readonly index: FrameIndex } | undefined
}

/** The pages after a delta. */
export interface PatchedPages {
  readonly pageBytes: number
  readonly changed: readonly { readonly page: number; readonly content: Buffer }[]
}

/** Applies changes to copies of a sleeper's present pages. @returns undefined if they do not fit, or a page lacks its checksum afterwards */
export const patchPages = ({ database, wal }: SleeperFiles, changes: FileChanges): PatchedPages | undefined => {
  const { pageBytes, pages } = wal?.index ?? sizeOf(database)
  const added = Math.max(0, changes.pages - pages)
  const isSize = Number.isInteger(changes.pages) && changes.pages >= 1 && Number.isInteger(pages) && pages >= 1
  if (!isSize || Math.max(added, changes.changed.length) * pageBytes > DELTA_MAX_BYTES) return undefined
  const read = (page: number, content: Buffer): boolean => {
    const frame = wal?.index.newest.get(page)
    return wal !== undefined && frame !== undefined
      ? readFramePage({ ...wal.index, descriptor: wal.descriptor }, frame, content)
      : readSync(database, content, 0, pageBytes, (page - 1) * pageBytes) === pageBytes
  }
  const patched = new Map<number, Buffer>()
  // A new page of zeros has no change, but needs a frame: the files may have what it held before the database shrank.
  for (let page = pages + 1; page <= changes.pages; page += 1) patched.set(page, Buffer.alloc(pageBytes))
  for (const change of changes.changed) {
    const { page } = change
    if (!Number.isInteger(page) || page < 1 || page > changes.pages) return undefined
    const content = patched.get(page) ?? Buffer.allocUnsafe(pageBytes)
    if (!(patched.has(page) || read(page, content)) || !patchPage(content, change)) return undefined
    patched.set(page, content)
  }
  return { pageBytes, changed: [...patched].map(([page, content]) => ({ page, content })) }
}

const sizeOf = (database: number): Pick<FrameIndex, 'pageBytes' | 'pages'> => {
  const header = Buffer.alloc(DATABASE_HEADER.bytes)
  readSync(database, header, 0, header.length, 0)
  const pageBytes = pageBytesOf(header)
  return { pageBytes, pages: fstatSync(database).size / pageBytes }
}

import { constants, type Stats, statSync } from 'node:fs'
import { copyFile, open, rm } from 'node:fs/promises'
import type { CopyTarget } from '@dbcluster/replica'

/** Up to this size, a copy takes less time than the start of a copy process. */
const SMALL_BYTES = 16 * 1024 * 1024

/** The header of a SQLite file (https://sqlite.org/fileformat2.html#the_database_header). */
const HEADER = {
  bytes: 100,
  magic: 'SQLite format 3\0',
  pageSizeAt: 16,
  journalModeAt: 18,
  pagesAt: 28,
  applicationIdAt: 68,
} as const

/**
 * Copies the file of a replica in this process. The caller needs a lease on the file. rqlited may run: it writes the file only when it
 * empties the write-ahead log, so a file without a log is the whole database.
 * @returns false if the file is large or truncated, has a log or a damaged header, or has changed meanwhile. There is no copy then
 */
export const copySmallFile = async (
  path: string,
  { to, asImage = false }: Pick<CopyTarget, 'to' | 'asImage'>,
): Promise<boolean> => {
  const before = statOf(path)
  if (before === undefined || before.size > SMALL_BYTES || (statOf(`${path}-wal`)?.size ?? 0) > 0) return false
  await copyFile(path, to, constants.COPYFILE_FICLONE)
  const after = statOf(path)
  const isCopied =
    after?.ino === before.ino && after.mtimeMs === before.mtimeMs && (await finishHeader(to, before.size, asImage))
  if (!isCopied) await rm(to)
  return isCopied
}

const statOf = (path: string): Stats | undefined => statSync(path, { throwIfNoEntry: false })

const bytesByHeader = (header: Buffer): number => {
  const pageSize = header.readUInt16BE(HEADER.pageSizeAt)
  return header.readUInt32BE(HEADER.pagesAt) * (pageSize === 1 ? 65_536 : pageSize)
}

/** As in a copy process, only an image keeps the WAL mode and the data version. @returns whether the file has a header and all its pages */
const finishHeader = async (copy: string, bytes: number, asImage: boolean): Promise<boolean> => {
  const file = await open(copy, 'r+')
  try {
    const { buffer: header } = await file.read(Buffer.alloc(HEADER.bytes), 0, HEADER.bytes, 0)
    if (!header.toString('latin1').startsWith(HEADER.magic) || bytes < bytesByHeader(header)) return false
    if (asImage) return true
    header.set([1, 1], HEADER.journalModeAt)
    header.writeUInt32BE(0, HEADER.applicationIdAt)
    await file.write(header, 0, HEADER.bytes, 0)
    return true
  } finally {
    await file.close()
  }
}

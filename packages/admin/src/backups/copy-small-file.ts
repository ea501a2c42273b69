import { constants, type Stats, statSync } from 'node:fs'
import { copyFile, open, rm } from 'node:fs/promises'
import { DATABASE_HEADER, isDatabaseHeader, journalModeBytes, pageBytesOf } from '@dbcluster/base'
import type { CopyTarget } from '@dbcluster/replica'

/** Up to this size, a copy takes less time than the start of a copy process. */
const SMALL_BYTES = 16 * 1024 * 1024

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

const bytesByHeader = (header: Buffer): number => header.readUInt32BE(DATABASE_HEADER.pagesAt) * pageBytesOf(header)

/** As in a copy process, only an image keeps the WAL mode and the data version. @returns whether the file has a header and all its pages */
const finishHeader = async (copy: string, bytes: number, asImage: boolean): Promise<boolean> => {
  const file = await open(copy, 'r+')
  try {
    const { buffer: header } = await file.read(Buffer.alloc(DATABASE_HEADER.bytes), 0, DATABASE_HEADER.bytes, 0)
    if (!isDatabaseHeader(header) || bytes < bytesByHeader(header)) return false
    if (asImage) return true
    header.set(journalModeBytes('rollback'), DATABASE_HEADER.journalModeAt)
    header.writeUInt32BE(0, DATABASE_HEADER.applicationIdAt)
    await file.write(header, 0, DATABASE_HEADER.bytes, 0)
    return true
  } finally {
    await file.close()
  }
}

import { constants, type Stats, statSync } from 'node:fs'
import { copyFile, open, rm } from 'node:fs/promises'
import {
  checksumOfPages,
  DATABASE_HEADER,
  isDatabaseHeader,
  journalModeBytes,
  pageBytesOf,
  sumPages,
} from '@dbcluster/base'
import type { CopyTarget, HeldLease } from '@dbcluster/replica'

/** Up to this size, a copy takes less time than the start of a copy process. */
const SMALL_BYTES = 16 * 1024 * 1024

/**
 * Copies the file of a replica in this process. The caller needs a lease on the file. rqlited may run: it writes the file only when it
 * empties the write-ahead log, so a file without a log is the whole database.
 * @returns false if the file is large or truncated, has a log or a damaged header, does not match its checksum, or has changed meanwhile.
 * There is no copy then
 */
export const copySmallFile = async (
  { path, checksum, frames }: Pick<HeldLease['file'], 'path' | 'checksum' | 'frames'>,
  { to, asImage = false }: Pick<CopyTarget, 'to' | 'asImage'>,
): Promise<boolean> => {
  const before = statOf(path)
  const hasLog = (frames ?? statOf(`${path}-wal`)?.size ?? 0) > 0
  if (before === undefined || before.size > SMALL_BYTES || hasLog) return false
  await copyFile(path, to, constants.COPYFILE_FICLONE)
  const after = statOf(path)
  const isUnchanged = after?.ino === before.ino && after.mtimeMs === before.mtimeMs
  const isCopied = isUnchanged && (await matches(to, checksum)) && (await finishHeader(to, before.size, asImage))
  if (!isCopied) await rm(to)
  return isCopied
}

const matches = async (copy: string, checksum: number | undefined): Promise<boolean> => {
  if (checksum === undefined) return true
  const pages = await sumPages(copy)
  return pages !== undefined && checksumOfPages(pages) === checksum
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

import { statSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { DATABASE_HEADER, freeBytes as freeBytesOf, pageBytesOf } from '@dbcluster/base'
import { DbClusterError } from '@dbcluster/protocol'

/** Disk space that must stay free, because a node stops its replicas when its disk is full. */
const RESERVE_BYTES = 256 * 1024 * 1024

/** Checks that the directory's disk has room for `neededBytes` plus a reserve. @throws DbClusterError `DISK_FULL` */
export const checkFreeSpace = async (directory: string, neededBytes: number): Promise<void> => {
  const freeBytes = await freeBytesOf(directory)
  if (freeBytes >= neededBytes + RESERVE_BYTES) return
  throw new DbClusterError(
    'DISK_FULL',
    `the disk of the node has ${freeBytes} bytes free, and this takes ${neededBytes} beside the ${RESERVE_BYTES} that stay free`,
    { hint: 'delete files on the disk of its data_dir, or enlarge it', details: { neededBytes, freeBytes } },
  )
}

/** Checks that a file is within the node's size limit for imports. @throws DbClusterError `REQUEST_TOO_LARGE` */
export const checkImportSize = (bytes: number, maxBytes: number): void => {
  if (bytes <= maxBytes) return
  throw new DbClusterError(
    'REQUEST_TOO_LARGE',
    `the file has ${bytes} bytes or more, and this node imports at most ${maxBytes}`,
    {
      hint: 'raise limits.import_max_size on the nodes, or split the data into several databases',
      details: { bytes, maxBytes },
    },
  )
}

/** Returns a SQLite file's size minus its free pages. The file must have no WAL. */
export const usedBytesOf = async (file: string): Promise<number> => {
  const handle = await open(file)
  try {
    const { buffer: header } = await handle.read(Buffer.alloc(DATABASE_HEADER.bytes), 0, DATABASE_HEADER.bytes, 0)
    return (await handle.stat()).size - header.readUInt32BE(DATABASE_HEADER.freePagesAt) * pageBytesOf(header)
  } finally {
    await handle.close()
  }
}

/** Returns the total size in bytes of a database's file and its write-ahead log. */
export const sizeOf = async (file: string): Promise<number> => bytesOf(file) + bytesOf(`${file}-wal`)

/** Each sign-up calls this. A turn of the thread pool, and the error for a missing file, would cost more than the call. */
const bytesOf = (path: string): number => {
  try {
    return statSync(path, { throwIfNoEntry: false })?.size ?? 0
  } catch {
    return 0
  }
}

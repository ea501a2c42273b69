import { statfs } from 'node:fs/promises'

/** The size and use of one file system. */
export interface DiskSpace {
  /** Bytes that this user may still write. Blocks that are reserved for root are neither free nor used. */
  readonly freeBytes: number
  readonly usedBytes: number
  readonly totalBytes: number
}

/** Measures the file system that holds `path`. @throws the error of statfs(2), such as `ENOENT` */
export const diskSpace = async (path: string): Promise<DiskSpace> => {
  const { bavail, bfree, blocks, bsize } = await statfs(path)
  return { freeBytes: bavail * bsize, usedBytes: (blocks - bfree) * bsize, totalBytes: blocks * bsize }
}

/** Bytes that this user may still write to the file system that holds `path`. @throws as {@link diskSpace} does */
export const freeBytes = async (path: string): Promise<number> => (await diskSpace(path)).freeBytes

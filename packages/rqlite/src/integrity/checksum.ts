import { readFileSync, statSync } from 'node:fs'
import { crc32 } from 'node:zlib'
import { filePieces, isUnreadable, withCommonHeader } from '@dbcluster/base'

/** A smaller file is read at once, because a turn of the thread pool costs more than the read. */
const SMALL_BYTES = 256 * 1024

interface How {
  /** Leave out the fields of the header in which sound replicas differ. @default false */
  readonly isSqlite?: boolean
  readonly signal?: AbortSignal | undefined
}

/**
 * The CRC-32 of a file. It changes with every flipped bit.
 * @returns undefined if the file is missing, or the disk cannot read it
 * @throws Error if this process lacks descriptors, memory or permissions; the reason of the signal
 */
export const checksumOf = async (path: string, { isSqlite = false, signal }: How = {}): Promise<number | undefined> => {
  try {
    if (statSync(path).size <= SMALL_BYTES) return checksumNow(path, isSqlite)
    let sum: number | undefined
    for await (const piece of filePieces(path, signal))
      sum = crc32(sum === undefined && isSqlite ? withCommonHeader(piece) : piece, sum)
    return sum
  } catch (error) {
    return unreadable(error)
  }
}

/** As {@link checksumOf}, but it blocks this process. */
const checksumNow = (path: string, isSqlite: boolean): number | undefined => {
  try {
    const content = readFileSync(path)
    return crc32(isSqlite ? withCommonHeader(content) : content)
  } catch (error) {
    return unreadable(error)
  }
}

const unreadable = (error: unknown): undefined => {
  if (isUnreadable(error)) return undefined
  throw error
}

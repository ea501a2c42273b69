import { createReadStream, readFileSync, statSync } from 'node:fs'
import { crc32 } from 'node:zlib'

/** A smaller file is read at once, because a turn of the thread pool costs more than the read. */
const SMALL_BYTES = 256 * 1024
const PIECE_BYTES = 1024 * 1024

/** These errors are a fault of the file. All others are a fault of this process, such as a lack of descriptors. */
const UNREADABLE: ReadonlySet<string | undefined> = new Set(['ENOENT', 'ENOTDIR', 'EISDIR', 'EIO', 'EBADMSG'])

/** The header of a SQLite file (https://sqlite.org/fileformat2.html#the_database_header). */
const HEADER = { bytes: 100, journalModeAt: 18, changeCounterAt: 24, validForAt: 92 } as const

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
    for await (const piece of createReadStream(path, { highWaterMark: PIECE_BYTES, ...(signal && { signal }) }))
      sum = crc32(sum === undefined && isSqlite ? withCommonHeader(piece) : piece, sum)
    return sum
  } catch (error) {
    return unreadable(error)
  }
}

/** As {@link checksumOf}, but it blocks this process. */
export const checksumNow = (path: string, isSqlite: boolean): number | undefined => {
  try {
    const content = readFileSync(path)
    return crc32(isSqlite ? withCommonHeader(content) : content)
  } catch (error) {
    return unreadable(error)
  }
}

/** Each rqlited counts the changes of its own file, and notes its version of SQLite. A start sets an imported file to WAL mode. */
const withCommonHeader = (start: Buffer): Buffer => {
  if (start.length < HEADER.bytes) return start
  if (start.readUInt16BE(HEADER.journalModeAt) === 0x0101) start.writeUInt16BE(0x0202, HEADER.journalModeAt)
  return start.fill(0, HEADER.changeCounterAt, HEADER.changeCounterAt + 4).fill(0, HEADER.validForAt, HEADER.bytes)
}

const unreadable = (error: unknown): undefined => {
  if (UNREADABLE.has((error as NodeJS.ErrnoException).code)) return undefined
  throw error
}

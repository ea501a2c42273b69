import { closeSync, fstatSync, openSync, readSync, readvSync } from 'node:fs'

/* Only this folder knows the format of SQLite's write-ahead log (https://sqlite.org/fileformat2.html#the_write_ahead_log). */

/** The first bytes of a log. All numbers are big-endian. */
export const WAL_HEADER = { bytes: 32, pageSizeAt: 8, saltsAt: 16, sumAt: 24 } as const

/** The bytes before each page. */
export const FRAME_HEADER = { bytes: 24, pageAt: 0, pagesAt: 4, saltsAt: 8, sumAt: 16 } as const

/** An open write-ahead log. SQLite holds no lock on this file, so any process may open and close it. */
export interface Wal {
  readonly descriptor: number
  /** 0 for a log without a header. */
  readonly pageBytes: number
  /** In hexadecimal. They change when the log starts over. */
  readonly salts: string
}

/** One page in a log. */
export interface WalFrame {
  /** Pages count from 1. */
  readonly page: number
  /** The size of the database in pages if this frame ends a transaction; otherwise 0. */
  readonly pagesAfterCommit: number
  /** Whether it is left from before the log started over. SQLite ignores such a frame, and all later ones. */
  readonly isLeftOver: boolean
}

/** Reads the header of a log. */
export const readWal = (descriptor: number): Wal => {
  const header = Buffer.alloc(WAL_HEADER.bytes)
  readSync(descriptor, header, 0, header.length, 0)
  const salts = header.toString('hex', WAL_HEADER.saltsAt, WAL_HEADER.sumAt)
  return { descriptor, pageBytes: header.readUInt32BE(WAL_HEADER.pageSizeAt), salts }
}

/** Opens a log for the time of `use`. @throws the system's error, also if the file is missing */
export const withWal = <T>(path: string, use: (wal: Wal) => T): T => {
  const descriptor = openSync(path, 'r')
  try {
    return use(readWal(descriptor))
  } finally {
    closeSync(descriptor)
  }
}

/** The size of a log with so many frames. */
export const walBytes = ({ pageBytes }: Pick<Wal, 'pageBytes'>, frames: number): number =>
  WAL_HEADER.bytes + frames * (FRAME_HEADER.bytes + pageBytes)

/** How many whole frames the file has now, with those that are left over or not committed. */
export const countFrames = ({ descriptor, pageBytes }: Wal): number =>
  Math.max(0, Math.floor((fstatSync(descriptor).size - WAL_HEADER.bytes) / (FRAME_HEADER.bytes + pageBytes)))

/** Scratch memory. Views call {@link readFrame} for each page. */
const header = Buffer.alloc(FRAME_HEADER.bytes)
const NO_CONTENT = new Uint8Array(0)

/**
 * Reads a frame, without a check of its checksum. Frames count from 0.
 * @param content gets the page, or its beginning
 * @returns undefined beyond the end of the file
 */
export const readFrame = (wal: Wal, frame: number, content: Uint8Array = NO_CONTENT): WalFrame | undefined =>
  readvSync(wal.descriptor, [header, content], walBytes(wal, frame)) === header.length + content.length
    ? parseFrame(wal, header)
    : undefined

/** Reads only the page of a frame, or its beginning, which is cheaper. @returns false beyond the end of the file */
export const readFramePage = (wal: Wal, frame: number, content: Uint8Array): boolean =>
  readSync(wal.descriptor, content, 0, content.length, walBytes(wal, frame) + FRAME_HEADER.bytes) === content.length

/** The frame that begins with these bytes. */
export const parseFrame = ({ salts }: Pick<Wal, 'salts'>, bytes: Buffer): WalFrame => ({
  page: bytes.readUInt32BE(FRAME_HEADER.pageAt),
  pagesAfterCommit: bytes.readUInt32BE(FRAME_HEADER.pagesAt),
  isLeftOver: bytes.toString('hex', FRAME_HEADER.saltsAt, FRAME_HEADER.sumAt) !== salts,
})

/** Writes a frame into `target`, without its salts and its checksum. */
export const writeFrame = (target: Buffer, frame: Omit<WalFrame, 'isLeftOver'>, content: Uint8Array): void => {
  target.writeUInt32BE(frame.page, FRAME_HEADER.pageAt)
  target.writeUInt32BE(frame.pagesAfterCommit, FRAME_HEADER.pagesAt)
  target.set(content, FRAME_HEADER.bytes)
}

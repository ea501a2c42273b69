/* Sizes and offsets in SQLite's files (https://sqlite.org/fileformat2.html). All numbers are big-endian. */

/** Each database file begins with this text. */
export const DATABASE_MAGIC = 'SQLite format 3\0'

/** The first bytes of a database file. */
export const DATABASE_HEADER = {
  bytes: 100,
  pageSizeAt: 16,
  /** Two bytes, each a {@link JOURNAL_MODE}. */
  journalModeAt: 18,
  /** One byte: how many bytes at the end of each page are reserved. */
  reservedAt: 20,
  changeCounterAt: 24,
  pagesAt: 28,
  firstTrunkAt: 32,
  freePagesAt: 36,
  schemaVersionAt: 40,
  /** The number is 0 without `auto_vacuum`. */
  largestRootAt: 52,
  encodingAt: 56,
  applicationIdAt: 68,
  /** If this equals the change counter, SQLite trusts the header's count of pages. */
  validForAt: 92,
  writerVersionAt: 96,
} as const

export const JOURNAL_MODE = { rollback: 1, wal: 2 } as const

/** The first bytes of a write-ahead log. */
export const WAL_HEADER = { bytes: 32, pageSizeAt: 8, saltsAt: 16, sumAt: 24 } as const

/** The bytes before each page in a write-ahead log. */
export const FRAME_HEADER = { bytes: 24, pageAt: 0, pagesAt: 4, saltsAt: 8, sumAt: 16 } as const

const UTF8 = 1

/** Whether these bytes begin as a database file does. */
export const isDatabaseHeader = (bytes: Buffer): boolean =>
  bytes.toString('latin1', 0, DATABASE_MAGIC.length) === DATABASE_MAGIC

/** The two bytes at `journalModeAt` in the header of a database with this mode. */
export const journalModeBytes = (mode: keyof typeof JOURNAL_MODE): Buffer => Buffer.alloc(2, JOURNAL_MODE[mode])

/** The page size that a database header states; 0 for a header of zeros. */
export const pageBytesOf = (header: Buffer): number => {
  const size = header.readUInt16BE(DATABASE_HEADER.pageSizeAt)
  return size === 1 ? 65_536 : size
}

/** Whether a database header states UTF-8, or no encoding yet. */
export const isUtf8Database = (header: Buffer): boolean => header.readUInt32BE(DATABASE_HEADER.encodingAt) <= UTF8

/** Where a frame begins in a write-ahead log. Frames count from 0. */
export const frameOffset = (frame: number, pageBytes: number): number =>
  WAL_HEADER.bytes + frame * (FRAME_HEADER.bytes + pageBytes)

/** Whether a frame ends a transaction. Only such a frame states the number of pages in the database. */
export const isCommitFrame = (header: Buffer): boolean => header.readUInt32BE(FRAME_HEADER.pagesAt) > 0

/** The salts of a write-ahead log, in hexadecimal. They change when the log starts over. */
export const saltsOfWal = (header: Buffer): string => header.toString('hex', WAL_HEADER.saltsAt, WAL_HEADER.sumAt)

/** The salts of a frame, in hexadecimal. A frame with other salts than its log is left from before a checkpoint. */
export const saltsOfFrame = (header: Buffer): string => header.toString('hex', FRAME_HEADER.saltsAt, FRAME_HEADER.sumAt)

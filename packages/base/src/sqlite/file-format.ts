/* Sizes and offsets in SQLite's database files (https://sqlite.org/fileformat2.html). All numbers are big-endian. */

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

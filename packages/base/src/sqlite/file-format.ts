/* Sizes and offsets in SQLite's files (https://sqlite.org/fileformat2.html). All numbers are big-endian. */

/** The first bytes of a database file. */
export const DATABASE_HEADER = {
  bytes: 100,
  pageSizeAt: 16,
  /** Two bytes, each a {@link JOURNAL_MODE}. */
  journalModeAt: 18,
  changeCounterAt: 24,
  schemaVersionAt: 40,
  encodingAt: 56,
  applicationIdAt: 68,
  /** If this equals the change counter, SQLite trusts the header's count of pages. */
  validForAt: 92,
} as const

export const JOURNAL_MODE = { rollback: 1, wal: 2 } as const

/** The first bytes of a write-ahead log. */
export const WAL_HEADER = { bytes: 32 } as const

/** The bytes before each page in a write-ahead log. */
export const FRAME_HEADER = { bytes: 24, pageAt: 0, saltsAt: 8, sumAt: 16 } as const

const UTF8 = 1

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

/** The salts of a frame, in hexadecimal. A frame with other salts than its log is left from before a checkpoint. */
export const saltsOfFrame = (header: Buffer): string => header.toString('hex', FRAME_HEADER.saltsAt, FRAME_HEADER.sumAt)

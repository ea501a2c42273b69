import { DATABASE_HEADER, JOURNAL_MODE } from '@dbcluster/base'

/** One committed state of a database, as an engine in the calling process reads it. */
export interface PageSource {
  /** The header as SQLite must see it ({@link showAsVersion}). */
  readonly header: Buffer
  /** The size of the database. */
  readonly bytes: number
  /** Grows whenever it has other pages. */
  readonly version: number
  /** Fills `target` with bytes of one page, as they are stored. @returns false if it cannot */
  read(target: Uint8Array, at: number): boolean
}

/** Takes the write-ahead log out of a header, and gives it a change counter. With a new one, SQLite drops its cached pages. */
export const showAsVersion = (header: Buffer, version: number): void => {
  const { journalModeAt, changeCounterAt, validForAt } = DATABASE_HEADER
  const hasPageCount = header.readUInt32BE(changeCounterAt) === header.readUInt32BE(validForAt)
  header.fill(JOURNAL_MODE.rollback, journalModeAt, journalModeAt + 2)
  header.writeUInt32BE(version >>> 0, changeCounterAt)
  header.writeUInt32BE(hasPageCount ? version >>> 0 : 0, validForAt)
}

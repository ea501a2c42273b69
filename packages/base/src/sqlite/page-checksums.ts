import { crc32 } from 'node:zlib'
import { DATABASE_HEADER, JOURNAL_MODE } from './file-format.js'

/**
 * Overwrites the fields of the header in which sound replicas differ. Each rqlited counts the changes of its own file, and notes its
 * version of SQLite. A start sets an imported file to WAL mode.
 * @param start the first bytes of a database file
 */
export const withCommonHeader = <Bytes extends Uint8Array>(start: Bytes): Bytes => {
  const { bytes, journalModeAt, changeCounterAt, validForAt } = DATABASE_HEADER
  if (start.length < bytes) return start
  if (start[journalModeAt] === JOURNAL_MODE.rollback && start[journalModeAt + 1] === JOURNAL_MODE.rollback)
    start.fill(JOURNAL_MODE.wal, journalModeAt, journalModeAt + 2)
  return start.fill(0, changeCounterAt, changeCounterAt + 4).fill(0, validForAt, bytes)
}

/** A page as all sound replicas have it. Pages count from 1, and only that one is copied. */
export const commonPage = (page: number, content: Uint8Array): Uint8Array =>
  page === 1 ? withCommonHeader(new Uint8Array(content)) : content

/** The CRC-32 of a {@link commonPage}. */
export const pageChecksum = (page: number, content: Uint8Array): number => crc32(commonPage(page, content))

/** By page size, of which SQLite has eight. */
const shiftTables = new Map<number, Uint32Array>()

/** The CRC-32 of a whole file with a common header, from the checksums of its pages. It reads no page. */
export const fileChecksum = (checksums: Uint32Array, pageBytes: number): number => {
  const table = shiftTables.get(pageBytes) ?? shiftTable(pageBytes)
  shiftTables.set(pageBytes, table)
  const part = (byte: number, sum: number): number => table[byte * 256 + ((sum >>> (byte * 8)) & 0xff)] as number
  return checksums.reduce((sum, next) => part(0, sum) ^ part(1, sum) ^ part(2, sum) ^ part(3, sum) ^ next, 0) >>> 0
}

/** A CRC is linear, so what a further page does to the sum of the earlier ones depends only on its length. The table has that for each byte of the sum. */
const shiftTable = (pageBytes: number): Uint32Array => {
  const zeros = new Uint8Array(pageBytes)
  const alone = crc32(zeros)
  return Uint32Array.from({ length: 4 * 256 }, (_, at) => crc32(zeros, ((at & 0xff) << ((at >> 8) * 8)) >>> 0) ^ alone)
}

import { DATABASE_HEADER, DATABASE_MAGIC, JOURNAL_MODE } from './file-format.js'

const PAGE_BYTES = 4_096
const TABLE_LEAF = 13

/** The file of a database without a table, as a new rqlited has it. */
export const emptyDatabase = (): Buffer => {
  const { pageSizeAt, journalModeAt, changeCounterAt, pagesAt, validForAt } = DATABASE_HEADER
  const page = Buffer.alloc(PAGE_BYTES)
  page.write(DATABASE_MAGIC, 'latin1')
  page.writeUInt16BE(PAGE_BYTES, pageSizeAt)
  // WAL mode for writes and reads, no reserved bytes, and the three fixed shares of payload.
  page.set([JOURNAL_MODE.wal, JOURNAL_MODE.wal, 0, 64, 32, 32], journalModeAt)
  for (const at of [changeCounterAt, pagesAt, validForAt]) page.writeUInt32BE(1, at)
  // The schema: a leaf without cells, whose content begins at its end.
  page[DATABASE_HEADER.bytes] = TABLE_LEAF
  page.writeUInt16BE(PAGE_BYTES, DATABASE_HEADER.bytes + 5)
  return page
}

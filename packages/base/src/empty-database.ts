const PAGE_BYTES = 4_096
const HEADER_BYTES = 100
const TABLE_LEAF = 13

/** The file of a database without a table, as a new rqlited has it (https://sqlite.org/fileformat2.html#the_database_header). */
export const emptyDatabase = (): Buffer => {
  const page = Buffer.alloc(PAGE_BYTES)
  page.write('SQLite format 3\0', 'latin1')
  page.writeUInt16BE(PAGE_BYTES, 16)
  // WAL mode for writes and reads, no reserved bytes, and the three fixed shares of payload.
  page.set([2, 2, 0, 64, 32, 32], 18)
  // The change counter, the number of pages, and the change for which that number is valid.
  for (const at of [24, 28, 92]) page.writeUInt32BE(1, at)
  // The schema: a leaf without cells, whose content begins at its end.
  page[HEADER_BYTES] = TABLE_LEAF
  page.writeUInt16BE(PAGE_BYTES, HEADER_BYTES + 5)
  return page
}

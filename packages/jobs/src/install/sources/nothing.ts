import { writeFile } from 'node:fs/promises'
import type { Source } from './source.js'

const PAGE_BYTES = 4_096

/**
 * Writes a SQLite file without tables (https://sqlite.org/fileformat2.html#the_database_header).
 * rqlited does not open a file of 0 bytes, so the file needs one page. Writing it by hand is far faster than starting a process that runs SQLite.
 */
export const fromNothing: Source = async (to) => {
  const page = Buffer.alloc(PAGE_BYTES)
  page.write('SQLite format 3\0')
  page.writeUInt16BE(PAGE_BYTES, 16)
  // Header bytes 18 to 23: the write and read versions (2: WAL mode), the reserved bytes per page (0), and three constants that SQLite requires.
  page.set([2, 2, 0, 64, 32, 32], 18)
  // The size in pages.
  page.writeUInt32BE(1, 28)
  // The schema table is a single leaf page with an empty content area.
  page.writeUInt8(0x0d, 100)
  page.writeUInt16BE(PAGE_BYTES, 105)
  await writeFile(to, page, { mode: 0o600 })
  return { report: { bytes: PAGE_BYTES }, isChecked: true }
}

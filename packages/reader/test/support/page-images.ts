import { copyFileSync, existsSync, readFileSync, rmSync } from 'node:fs'
import { DatabaseSync } from '@photostructure/sqlite'
import type { ViewFailure } from '../../src/index.js'
import { type Mark, MarkedPages } from '../../src/views/marked-pages.js'

export type { Mark }

/** All pages that a view shows now, or at a mark; or why it shows none. */
export const viewImage = (path: string, mark?: Mark): { bytes: Buffer; mark: Mark } | string => {
  let marked: MarkedPages | undefined
  try {
    marked = new MarkedPages({ path }, () => undefined, mark)
    const { pages } = marked
    const [bytes, size] = [Buffer.alloc(pages.bytes), pages.pageBytes]
    for (let at = 0; at < bytes.length; at += size)
      if (!pages.readPage(at / size + 1, bytes.subarray(at, at + size))) return 'moved'
    return marked.isIntact() ? { bytes, mark: marked.mark } : 'moved'
  } catch (error) {
    return (error as ViewFailure).reason ?? String(error)
  } finally {
    marked?.pages.close()
  }
}

/** All pages by SQLite's own recovery, which goes by the checksums of the log and not by its index. Nobody may be writing. */
export const sqliteImage = (path: string, scratch: string): Buffer => {
  for (const end of ['', '-wal']) if (existsSync(path + end)) copyFileSync(path + end, scratch + end)
  const copy = new DatabaseSync(scratch)
  copy.exec('PRAGMA synchronous=OFF; PRAGMA wal_checkpoint(TRUNCATE)')
  copy.close()
  const bytes = readFileSync(scratch)
  rmSync(scratch)
  return bytes
}

/** Runs one statement on a file, with a connection of its own. */
export const rowsOfFile = (path: string, sql: string): unknown[][] => {
  const database = new DatabaseSync(path, { timeout: 5_000 })
  try {
    return Array.from(database.prepare(sql).all(), (row) => Object.values(row as object))
  } finally {
    database.close()
  }
}

import { randomInt } from 'node:crypto'
import type { RqliteStatement } from '@dbcluster/rqlite'

/**
 * Each request with writes gives its database another number. A transaction that stays open between requests remembers the number
 * that it began with, and commits only if it is still there: nobody has written since, on whatever way and through whatever leader.
 *
 * The number stands in the file's header, where SQLite keeps one for applications (https://sqlite.org/pragma.html#pragma_application_id).
 * It is part of the transaction, and needs no table.
 */
const VERSION_MAX = 2 ** 31

/** Gives the data another number. It comes last: until then, readers must not take old rows for those of this number. */
export const raiseVersion = (): RqliteStatement => ({
  sql: `PRAGMA application_id=${randomInt(1, VERSION_MAX)}`,
})

/** What {@link checkVersion} fails with; SQLite quotes it back. */
export const CHANGED_MARKER = 'dbcluster data has changed'

/** Reads the number of the data. */
export const READ_VERSION = 'SELECT application_id FROM pragma_application_id'

/** Reads the number of the data. @param expected with any other one it fails with {@link CHANGED_MARKER} */
export const checkVersion = (expected: number | undefined): RqliteStatement =>
  expected === undefined
    ? { sql: READ_VERSION }
    : {
        sql: `SELECT CASE (${READ_VERSION}) WHEN ${expected} THEN ${expected} ELSE json_extract('{}','${CHANGED_MARKER}') END`,
      }

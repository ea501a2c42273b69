import { existsSync, readFileSync } from 'node:fs'
import { DatabaseSync } from '@photostructure/sqlite'

/** Runs a query on a collected file, as any SQL tool does. Integers are bigints. */
export const queryFile = (path: string, sql: string): unknown[][] => {
  const file = new DatabaseSync(path, { readOnly: true, returnArrays: true, readBigInts: true, timeout: 10_000 })
  try {
    // The copies are arrays of the test's own realm.
    return Array.from(file.prepare(sql).all(), (row) => Array.from(row as unknown[]))
  } finally {
    file.close()
  }
}

/** Whether a text is in the bytes of a collected file, or of its log. */
export const hasBytes = (path: string, text: string): boolean =>
  ['', '-wal', '-journal'].some((suffix) => existsSync(path + suffix) && readFileSync(path + suffix).includes(text))

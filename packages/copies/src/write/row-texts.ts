import { chained, quoteIdentifier } from '@dbcluster/sql'
import { type Database, firstValue } from '../open-database.js'
import type { TableShape } from './table-shape.js'

/** Rows that SQLite writes into one text. */
const ROWS_MAX = 1_000
/** The most that such a text should have. */
const TEXT_BYTES = 512 * 1024
/** Before the first row. */
const SMALLEST_ROWID = -(2n ** 63n)
const LARGEST_ROWID = 2n ** 63n - 1n

/**
 * What an expression gives for each row of a table, one after the other, as bytes: texts need not be UTF-8. SQLite puts many
 * rows together. That takes less than half the time of one by one.
 */
export function* rowTexts(database: Database, table: TableShape, expression: string): Generator<Uint8Array> {
  const from = quoteIdentifier(table.name)
  if (table.rowid === undefined) {
    const rows = database.prepare(`SELECT CAST(${expression} AS BLOB) FROM ${from}`).iterate()
    for (const row of rows) yield (row as readonly [Uint8Array])[0]
    return
  }
  const limit = rowsAtATime(database, table)
  const next = database.prepare(
    `SELECT CAST(group_concat(text, '') AS BLOB), max(id) FROM (SELECT ${table.rowid} AS id, ${expression} AS text ` +
      `FROM ${from} WHERE ${table.rowid} >= ? ORDER BY ${table.rowid} LIMIT ${limit})`,
  )
  for (let start = SMALLEST_ROWID; ; ) {
    const [text, last] = next.get(start) as unknown as readonly [Uint8Array | null, bigint]
    if (text === null) return
    yield text
    if (last === LARGEST_ROWID) return
    start = last + 1n
  }
}

/** How many rows fit in one text, even if all are as long as the longest one. */
const rowsAtATime = (database: Database, { name, visible }: TableShape): number => {
  const lengths = visible.map((column) => `ifnull(octet_length(${quoteIdentifier(column)}), 0)`)
  const longest = Number(
    firstValue(database, `SELECT max(${chained(lengths, '+')}) FROM ${quoteIdentifier(name)}`) ?? 0,
  )
  // Blobs have two digits for each byte.
  return Math.min(ROWS_MAX, Math.max(1, Math.floor(TEXT_BYTES / (2 * longest + 1))))
}

import type { Client, SqlValue } from '@dbcluster/client'
import { LIMITS } from '@dbcluster/protocol/client'
import { asSentence } from '../../format.js'
import type { Chosen } from './choose.js'

/** The query pauses after the database with which the result reaches this many rows, or {@link BYTES_MAX}. */
export const ROWS_MAX = 100_000
/** The size of the values in a result, as {@link sizeOf} estimates it. */
export const BYTES_MAX = 64 * 2 ** 20
/** Further failures are only counted. */
export const FAILURES_MAX = 1_000

const VALUE_BYTES = 16

/** What the databases have answered so far. Each database is read, has failed, or is still to be read. */
export interface Found {
  readonly sql: string
  readonly chosen: Chosen
  /** `full`: the result has no room for the next database. `open`: the query runs, was stopped, or has failed. */
  readonly state: 'open' | 'full' | 'done'
  /** The last database that is read or has failed. The query continues after it. */
  readonly after: string | undefined
  readonly columns: readonly string[] | undefined
  /** Each begins with the name of its database. */
  readonly values: readonly (readonly SqlValue[])[]
  readonly bytes: number
  readonly read: number
  /** How many of the read databases had their rows in an earlier, full result. */
  readonly dropped: number
  readonly failed: number
  /** The first {@link FAILURES_MAX}. */
  readonly failures: readonly { readonly database: string; readonly reason: string }[]
}

const NO_ROWS = { values: [], bytes: 0 }

/** A query before its first database. */
export const nothingFound = (sql: string, chosen: Chosen): Found => ({
  sql,
  chosen,
  state: 'open',
  after: undefined,
  columns: undefined,
  ...NO_ROWS,
  read: 0,
  dropped: 0,
  failed: 0,
  failures: [],
})

/** The number of databases of the query. Until its end, that is an estimate, because databases come and go. */
export const totalOf = ({ state, chosen, read, failed }: Found): number =>
  state === 'done' ? read + failed : Math.max(chosen.count, read + failed + Number(state === 'full'))

/**
 * Lets the nodes run the read in the databases after `from.after`, and reports after each. The reports share their lists.
 * If `from` is full, its rows are dropped. It wakes no database.
 */
export async function* readMany(
  databases: Pick<Client['databases'], 'query'>,
  from: Found,
  signal: AbortSignal,
): AsyncGenerator<Found> {
  const { chosen, sql, after } = from
  const kept = from.state === 'full' ? { ...from, ...NO_ROWS, dropped: from.read } : from
  const values = [...kept.values]
  const failures = [...kept.failures]
  let found: Found = { ...kept, state: 'open', values, failures }
  yield found
  const leftOut = new Set([...chosen.templates, ...chosen.copies])
  const exclude = [...leftOut].slice(0, LIMITS.listPatterns)
  const filters = { ...chosen.filters, ...(exclude.length > 0 && { exclude }) }
  for await (const one of databases.query(filters, sql, { after, signal })) {
    const { database } = one
    // `exclude` had no room for it.
    if (leftOut.has(database)) continue
    if (values.length >= ROWS_MAX || found.bytes >= BYTES_MAX) return yield { ...found, state: 'full' }
    if (one.error === undefined && JSON.stringify(one.columns) === JSON.stringify(found.columns ?? one.columns)) {
      let { bytes } = found
      for (const row of one.values) {
        values.push([database, ...row])
        for (const value of row) bytes += sizeOf(value)
      }
      found = { ...found, after: database, columns: one.columns, bytes, read: found.read + 1 }
    } else {
      const reason = asSentence(one.error?.message ?? 'its result has other columns')
      if (failures.length < FAILURES_MAX) failures.push({ database, reason })
      found = { ...found, after: database, failed: found.failed + 1 }
    }
    yield found
  }
  yield { ...found, state: 'done' }
}

const sizeOf = (value: SqlValue): number =>
  VALUE_BYTES + (typeof value === 'string' || value instanceof Uint8Array ? value.length : 0)

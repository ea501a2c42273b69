import { addHistogram, emptyHistogram, type Histogram } from './histogram.js'

/*
 * What is counted, as plain data that adds up: from a process to its node, and from all nodes to an answer.
 */

/** One generation of a database. A database that is created again under the same name has another cluster id. */
export interface CountedDatabase {
  readonly app: string
  /** The app's own name. */
  readonly database: string
  readonly clusterId: string
}

/** The sums of one database. */
export interface Totals {
  reads: number
  writes: number
  errors: number
  rowsReturned: number
  rowsChanged: number
  timeMs: number
  /** Statements that changed the schema. Query plans hold while this stays the same. */
  definitions: number
}

/** All statements of one fingerprint. */
export interface StatementTally {
  readonly fingerprint: string
  /** A statement to ask SQLite for the plan. It may hold values, so it is never shown or logged. Null: it has no plan. */
  sample: string | null
  count: number
  errors: number
  rows: number
  /** With the waits. */
  totalMs: number
  /** In SQLite alone. */
  ownMs: number
  readonly durations: Histogram
}

/** The requests of one app, or of all. */
export interface RequestTally {
  requests: number
  errors: number
  readonly durations: Histogram
}

/** The counts of one database. */
export interface DatabaseTally extends CountedDatabase {
  readonly totals: Totals
  readonly statements: readonly StatementTally[]
}

/** What one process has counted since it last delivered its counts. */
export interface UsageDelivery {
  readonly databases: readonly DatabaseTally[]
  readonly apps: readonly (readonly [app: string, tally: RequestTally])[]
  /** The same requests by their end: `ok`, or the code of the error. A timeout that the caller shortened is `CANCELLED`. */
  readonly codes: readonly (readonly [code: string, requests: number])[]
}

/** Totals of 0. */
export const emptyTotals = (): Totals => ({
  reads: 0,
  writes: 0,
  errors: 0,
  rowsReturned: 0,
  rowsChanged: 0,
  timeMs: 0,
  definitions: 0,
})

/** Adds `other` to `sum`. */
export const addTotals = (sum: Totals, other: Totals): void => {
  for (const key of Object.keys(sum) as (keyof Totals)[]) sum[key] += other[key]
}

/** A fingerprint that was not counted yet. */
export const emptyStatement = (fingerprint: string): StatementTally => ({
  fingerprint,
  sample: null,
  count: 0,
  errors: 0,
  rows: 0,
  totalMs: 0,
  ownMs: 0,
  durations: emptyHistogram(),
})

/** Adds `other` to `sum`. */
export const addStatement = (sum: StatementTally, other: StatementTally): void => {
  sum.sample ??= other.sample
  sum.count += other.count
  sum.errors += other.errors
  sum.rows += other.rows
  sum.ownMs += other.ownMs
  sum.totalMs += other.totalMs
  addHistogram(sum.durations, other.durations)
}

/** No requests. */
export const emptyRequests = (): RequestTally => ({ requests: 0, errors: 0, durations: emptyHistogram() })

/** Adds `other` to `sum`. */
export const addRequests = (sum: RequestTally, other: RequestTally): void => {
  sum.requests += other.requests
  sum.errors += other.errors
  addHistogram(sum.durations, other.durations)
}

/** Sorts statements: the most own time first. */
export const byOwnTime = (a: StatementTally, b: StatementTally): number => b.ownMs - a.ownMs || b.totalMs - a.totalMs

import {
  type DbClusterError,
  isDbClusterError,
  LIMITS,
  type ListFilters,
  type OperationResults,
  selectionOf,
  valuesOf,
} from '@dbcluster/protocol/client'
import { type Caller, type CallOptions, callOptionsOf } from '../caller.js'
import { type QueryResult, toObjects } from '../results.js'
import type { OperationOf, TransportAnswer } from '../transport.js'

/** The rows of one database. */
export interface TypedResult<T> extends QueryResult<T> {
  /** With the option `types`: the declared type of each column; null for an expression. */
  readonly types?: readonly (string | null)[]
  /** With the option `types`: the whole numbers that are REALs, each as `row * columns.length + column`. */
  readonly reals?: readonly number[]
}

/** How far a read of many databases has come. */
export interface AcrossProgress {
  readonly done: number
  /** The databases that were selected at the start, or `done` if that is more. */
  readonly total: number
}

/** A page as the nodes give it. */
export type Page = TransportAnswer<'queryAll'>
/** One database on a page. */
export type Entry = OperationResults['queryAll']['results'][number]
/** A request for a page, without its range. */
export type PageRequest = OperationOf<'queryAll' | 'changes'>

/** The names that a request covers, and the positions that the caller has of them. */
export type Range = Pick<PageRequest, 'after' | 'until' | 'since'>

/** The time of a page beside that of its slowest database. */
const PAGE_MARGIN_MS = 5_000
const TIMEOUT_MAX_MS = 600_000
const LIMIT_MIN = 8

/** Errors of the statement or of the caller. Every other database would fail too. */
const ENDS_ALL: ReadonlySet<string> = new Set([
  'CANCELLED',
  'UNAUTHENTICATED',
  'INVALID_REQUEST',
  'INVALID_VALUE',
  'SQL_NOT_A_READ',
  'SQL_MULTIPLE_STATEMENTS',
  'SQL_TOO_LARGE',
])

/** Requests one page after the other, and counts their databases. */
export class Pages {
  readonly #caller: Caller
  readonly #request: PageRequest
  readonly #call: CallOptions
  /** Twice the size of the last page, if the node has cut that short. It drops what it has read beyond a cut. */
  #limit: number = LIMITS.databasesPerPage
  #progress: AcrossProgress = { done: 0, total: 0 }

  /** @param options `timeoutMs` is the time for each database */
  constructor(caller: Caller, request: PageRequest, options: CallOptions) {
    const { timeoutMs = LIMITS.queryTimeoutMs } = options
    // The caller refuses an invalid time.
    const isValid = Number.isInteger(timeoutMs) && timeoutMs >= 1 && timeoutMs <= TIMEOUT_MAX_MS
    const pageMs = isValid ? Math.min(timeoutMs + PAGE_MARGIN_MS, TIMEOUT_MAX_MS) : timeoutMs
    this.#caller = caller
    this.#request = { ...request, databaseTimeoutMs: timeoutMs }
    this.#call = { ...callOptionsOf(options), timeoutMs: pageMs }
  }

  get progress(): AcrossProgress {
    return this.#progress
  }

  async read(range: Range): Promise<Page> {
    const operation = { ...this.#request, ...range, limit: this.#limit }
    const page = await this.#caller.call<'queryAll'>(operation as OperationOf<'queryAll'>, this.#call)
    const { count, total = this.#progress.total, continue_after: next } = page.result
    const done = this.#progress.done + count
    if (next !== null) this.#limit = Math.min(Math.max(2 * count, LIMIT_MIN), LIMITS.databasesPerPage)
    this.#progress = { done, total: Math.max(total, done) }
    return page
  }
}

/** The filters of a call. A single pattern may stand for a list, as in a query string. */
export const filtersIn = (...given: readonly object[]): ListFilters => {
  const { limit: _, cursor: __, match, exclude, ...others } = Object.assign({}, ...given.map(selectionOf))
  return {
    ...others,
    ...(match !== undefined && { match: [match].flat() }),
    ...(exclude !== undefined && { exclude: [exclude].flat() }),
  }
}

/** The rows of an entry as callers get them. */
export const resultIn = <T>(result: NonNullable<Entry['result']>, { meta }: Page): TypedResult<T> => {
  const { rows: values, ...described } = valuesOf(result)
  return { ...described, rows: toObjects<T>({ columns: described.columns, rows: values }), values, meta }
}

/** The error of one database. @throws the error itself if every other database would fail too */
export const ownError = (error: unknown): DbClusterError => {
  if (!isDbClusterError(error) || ENDS_ALL.has(error.code)) throw error
  return error
}

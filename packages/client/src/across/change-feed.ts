import { DbClusterError, fromErrorBody, isDbClusterError, LIMITS, type ListFilters } from '@dbcluster/protocol/client'
import { CALL_OPTIONS, type Caller, type CallOptions } from '../caller.js'
import { checkOptions, type OptionNames } from '../check-options.js'
import { pause } from '../deadline.js'
import { FILTER_OPTIONS } from '../lists.js'
import type { SqlFragment } from '../sql.js'
import type { SqlInputArgs } from '../sql-values.js'
import { toStatement } from '../statements.js'
import {
  type AcrossProgress,
  type Entry,
  filtersIn,
  ownError,
  type Page,
  type PageRequest,
  Pages,
  type Range,
  resultIn,
  type TypedResult,
} from './pages.js'

/** Settings of a feed of changes. `timeoutMs` is the time for each database. */
export interface ChangesOptions extends CallOptions {
  /** The `positions` of an earlier feed. @default none, so each database is `created` */
  readonly since?: Iterable<readonly [database: string, position: string]>
  /** A read. Each change then has its `result`, from the state of its position. */
  readonly statement?: string | SqlFragment
  readonly args?: SqlInputArgs
  /** Whether each result has `types` and `reals`. @default false */
  readonly types?: boolean
  /** Whether the feed goes on until `signal` aborts it with `CANCELLED`. It checks about once a second. @default false */
  readonly follow?: boolean
  /** With `follow`: called for a retryable error of a request, which the feed then repeats. */
  readonly onRetry?: (error: DbClusterError) => void
}

/**
 * What has become of one database. `deleted` also means that it has left the selection. A name that was used again gives `deleted`
 * and then `created`. An error has a position if the statement fails in the present data, so earlier rows are out of date.
 */
export type DatabaseChange<T> = { readonly database: string } & (
  | {
      readonly change: 'created' | 'changed' | 'replaced'
      readonly position: string
      readonly result?: TypedResult<T>
      readonly error?: undefined
    }
  | { readonly change: 'deleted'; readonly position?: undefined; readonly error?: undefined }
  | { readonly change?: undefined; readonly position?: string; readonly error: DbClusterError }
)

/** The changes of up to 1,000 databases. */
export interface ChangePage<T> extends AcrossProgress {
  readonly changes: readonly DatabaseChange<T>[]
  /** New positions of unchanged databases. With them, the nodes skip those that still sleep. */
  readonly positions: ReadonlyMap<string, string>
  /** Whether it ends a pass over all databases. */
  readonly isLast: boolean
}

/** The databases that have changed, in the order of their names. Many changes of one database may come as one. */
export interface ChangeFeed<T> extends AsyncIterable<DatabaseChange<T>> {
  /** The position of each database, for `since`. A change counts once you request the next one. */
  readonly positions: ReadonlyMap<string, string>
  /** The same changes in pages, for a consumer that stores each page in one transaction. */
  pages(): AsyncIterable<ChangePage<T>>
}

/** An aborted signal ends a pause, and the next request then fails. */
type Following = ChangesOptions & { readonly signal: AbortSignal }

const CHANGES_OPTIONS: OptionNames<ChangesOptions> = {
  ...CALL_OPTIONS,
  since: 'position positions',
  statement: 'sql query',
  args: '',
  types: '',
  follow: '',
  onRetry: '',
}

/** The pause between two passes. After a long pass it is as long as that, up to `maxMs`, so a follower cannot keep the nodes busy. */
const PAUSE = { minMs: 1_000, maxMs: 10_000 } as const

/** Follows the changes of the selected databases. @throws DbClusterError `INVALID_REQUEST` for an invalid option */
export const createChangeFeed = <T>(
  caller: Caller,
  filters: ListFilters = {},
  options: ChangesOptions = {},
): ChangeFeed<T> => {
  checkOptions('databases.changes', filters, FILTER_OPTIONS)
  checkOptions('databases.changes', options, CHANGES_OPTIONS)
  const { since = [], statement, args, types, follow = false } = options
  if (typeof follow !== 'boolean') throw refusal(`follow is ${JSON.stringify(follow)}`, 'pass true or false')
  if (statement === undefined && args !== undefined) throw refusal('args has no statement', 'pass the SQL as statement')
  if (filters === null || 'cursor' in filters)
    throw refusal(
      'the filters of a feed are an object without a cursor',
      'pass {} for all databases, and positions as since',
    )
  const positions = positionsFrom(since)
  const request: PageRequest =
    statement === undefined
      ? { op: 'changes', ...filtersIn(filters) }
      : { op: 'queryAll', ...filtersIn(filters), statement: toStatement(statement, args), ...(types && { types }) }
  const advance = ({ database, change, position }: DatabaseChange<T>): void => {
    if (change === 'deleted') positions.delete(database)
    else if (position !== undefined) positions.set(database, position)
  }
  async function* pages(): AsyncGenerator<ChangePage<T>> {
    // A consumer that leaves its loop also ends the request that was sent ahead.
    const ended = new AbortController()
    const end = (): void => ended.abort(options.signal?.reason)
    if (options.signal?.aborted) end()
    options.signal?.addEventListener('abort', end)
    const own = { ...options, signal: ended.signal }
    try {
      for (;;) {
        const beganMs = performance.now()
        for await (const page of onePass<T>(new Pages(caller, request, own), positions, own)) {
          yield page
          page.changes.forEach(advance)
          for (const [database, position] of page.positions) positions.set(database, position)
        }
        if (!follow) return
        await pause(Math.min(Math.max(performance.now() - beganMs, PAUSE.minMs), PAUSE.maxMs), own.signal)
      }
    } finally {
      options.signal?.removeEventListener('abort', end)
      end()
    }
  }
  return {
    positions,
    pages,
    async *[Symbol.asyncIterator]() {
      for await (const { changes } of pages()) {
        for (const change of changes) {
          yield change
          advance(change)
        }
      }
    },
  }
}

const positionsFrom = (since: NonNullable<ChangesOptions['since']>): Map<string, string> => {
  const pairs = typeof since === 'object' && since !== null && Symbol.iterator in since ? [...since] : undefined
  if (pairs?.every((pair) => Array.isArray(pair) && pair.length === 2)) return new Map(pairs)
  throw refusal('since is not a Map or an array of pairs', 'pass the positions of a feed, or Object.entries(positions)')
}

const refusal = (message: string, hint: string): DbClusterError =>
  new DbClusterError('INVALID_REQUEST', message, { hint })

/** The ranges do not depend on each other, so the nodes work on the next one while the consumer handles this one. */
async function* onePass<T>(
  pages: Pages,
  positions: ReadonlyMap<string, string>,
  options: Following,
): AsyncGenerator<ChangePage<T>> {
  const ranges = rangesOf(positions)
  const read = (range: Range): Promise<Page> => patiently(() => pages.read(range), options)
  let ahead: Promise<Page | undefined> | undefined
  for (const [at, range] of ranges.entries()) {
    const [first, next] = [ahead?.then((page) => page ?? read(range)) ?? read(range), ranges[at + 1]]
    // A request that fails is repeated in its turn, which reports the error.
    ahead = next && pages.read(next).catch(() => undefined)
    for (let page = await first; ; ) {
      const { results, continue_after: after } = page.result
      const moved = results.filter(({ change, error }) => change === undefined && error === undefined)
      yield {
        changes: results.flatMap((entry) => changeIn<T>(entry, page)),
        positions: new Map(moved.map(({ database, position = '' }) => [database, position])),
        isLast: after === null && next === undefined,
        ...pages.progress,
      }
      if (after === null) break
      page = await read({ ...range, after })
    }
  }
}

/** Divides all names into ranges, each with as many positions as a request may have. */
const rangesOf = (positions: ReadonlyMap<string, string>): readonly Range[] => {
  const [names, size] = [[...positions.keys()].sort(), LIMITS.databasesPerPage]
  return Array.from({ length: Math.max(1, Math.ceil(names.length / size)) }, (_, at) => {
    const [start, end] = [at * size, (at + 1) * size]
    // V8 makes an object without a prototype a hash table, which is many times as fast for so many new keys.
    const since: Record<string, string> = Object.create(null)
    for (const name of names.slice(start, end)) since[name] = positions.get(name) as string
    const [after, until] = [names[start - 1], end < names.length ? names[end - 1] : undefined]
    return { since, ...(after && { after }), ...(until && { until }) }
  })
}

const changeIn = <T>({ change, error, result, ...entry }: Entry, page: Page): readonly DatabaseChange<T>[] => {
  if (error !== undefined) return [{ ...entry, error: ownError(fromErrorBody(error)) }]
  const rows = result && { result: resultIn<T>(result, page) }
  return change === undefined ? [] : [{ ...entry, change, ...rows } as DatabaseChange<T>]
}

const patiently = async (read: () => Promise<Page>, options: Following): Promise<Page> => {
  for (;;) {
    try {
      return await read()
    } catch (error) {
      if (options.follow !== true || !isDbClusterError(error) || !(error.retryable || error.code === 'TIMEOUT'))
        throw error
      options.onRetry?.(error)
      await pause(PAUSE.minMs, options.signal)
    }
  }
}

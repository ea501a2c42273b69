import { DbClusterError, isDbClusterError, isPattern, type ListFilters, selectionOf } from '@dbcluster/protocol/client'
import { type Caller, callOptionsOf } from './caller.js'
import { checkOptions, type OptionNames } from './check-options.js'
import { Database } from './database.js'
import { QUERY_OPTIONS, type QueryOptions } from './database-options.js'
import { type DatabaseList, FILTER_OPTIONS } from './lists.js'
import type { QueryResult } from './results.js'
import type { SqlFragment } from './sql.js'
import type { SqlInputArgs } from './sql-values.js'
import { toStatement } from './statements.js'

/** Settings of a query over many databases. `timeoutMs` is the time for each. */
export interface AcrossOptions extends Omit<QueryOptions, 'peek'> {
  readonly args?: SqlInputArgs
  /** Databases that are read at a time, from 1 to 64. That is also how many results wait for the caller. @default 32 */
  readonly concurrency?: number
}

/** The rows of one database, or why it has none. */
export type AcrossResult<T> = { readonly database: string } & (
  | (QueryResult<T> & { readonly error?: undefined })
  | { readonly error: DbClusterError }
)

/** Filters work among the options too. */
const ACROSS_OPTIONS: OptionNames<AcrossOptions> = {
  ...QUERY_OPTIONS,
  args: '',
  concurrency: '',
  ...FILTER_OPTIONS,
}

const CONCURRENCY_MAX = 64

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

/** Runs one read in each selected database, as a peek. */
export async function* queryAcross<T>(
  { caller, list }: { readonly caller: Caller; readonly list: DatabaseList<string> },
  { filters, statement }: { readonly filters: ListFilters; readonly statement: string | SqlFragment },
  options: AcrossOptions = {},
): AsyncGenerator<AcrossResult<T>> {
  checkOptions('databases.query', filters, FILTER_OPTIONS)
  checkOptions('databases.query', options, ACROSS_OPTIONS)
  const { args, concurrency = 32, consistency } = options
  const call = callOptionsOf(options)
  if (!Number.isInteger(concurrency) || concurrency < 1 || concurrency > CONCURRENCY_MAX) {
    throw new DbClusterError('INVALID_REQUEST', `concurrency is ${concurrency}`, {
      hint: `pass a whole number from 1 to ${CONCURRENCY_MAX}`,
    })
  }
  // Wrong arguments fail here, also if nothing is selected.
  toStatement(statement, args)
  const read = (database: string): Promise<AcrossResult<T>> =>
    new Database(database, caller)
      .query<T>(statement, args, { peek: true, ...call, ...(consistency && { consistency }) })
      .then(
        (result) => ({ database, ...result }),
        (error: DbClusterError) => ({ database, error }),
      )
  const running: Promise<AcrossResult<T>>[] = []
  const next = async (): Promise<AcrossResult<T>> => {
    const result = await (running.shift() as Promise<AcrossResult<T>>)
    if (result.error && (!isDbClusterError(result.error) || ENDS_ALL.has(result.error.code))) throw result.error
    return result
  }
  const missing = new Set(namedIn(filters))
  for await (const database of list.iterate({ ...call, ...selectionOf(options), ...selectionOf(filters) })) {
    missing.delete(database)
    if (running.push(read(database)) >= concurrency) yield await next()
  }
  while (running.length > 0) yield await next()
  for (const database of missing) yield { database, error: notFound(database) }
}

/** The names in `match` that must be in the list, because no other filter can leave them out. */
const namedIn = ({ match = [], exclude, copies: _, ...others }: ListFilters): readonly string[] =>
  exclude === undefined && Object.keys(selectionOf(others)).length === 0
    ? [match].flat().filter((one) => !isPattern(one))
    : []

const notFound = (database: string): DbClusterError =>
  new DbClusterError('DATABASE_NOT_FOUND', `there is no database ${JSON.stringify(database)} for this credential`, {
    hint: 'check the name in match; a pattern has * for any characters',
  })

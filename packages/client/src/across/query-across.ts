import {
  checkDatabaseName,
  DbClusterError,
  fromErrorBody,
  isPattern,
  type ListFilters,
  selectionOf,
} from '@dbcluster/protocol/client'
import type { Caller } from '../caller.js'
import { checkOptions, type OptionNames } from '../check-options.js'
import { QUERY_OPTIONS, type QueryOptions } from '../database-options.js'
import { FILTER_OPTIONS } from '../lists.js'
import type { SqlFragment } from '../sql.js'
import type { SqlInputArgs } from '../sql-values.js'
import { toStatement } from '../statements.js'
import { type AcrossProgress, filtersIn, ownError, Pages, resultIn, type TypedResult } from './pages.js'

/** Settings of a query over many databases. `timeoutMs` is the time for each. */
export interface AcrossOptions extends Omit<QueryOptions, 'peek'> {
  readonly args?: SqlInputArgs
  /** Continues after the database of this name, such as the last database of an interrupted query. @default from the first */
  readonly after?: string | undefined
  /** Whether each result has `types` and `reals`. @default false */
  readonly types?: boolean
  /** Called after the results of each page of up to 1,000 databases. With `after`, `total` is not known and equals `done`. */
  readonly onProgress?: (progress: AcrossProgress) => void
}

/** The rows of one database, or why it has none. */
export type AcrossResult<T> = { readonly database: string } & (
  | (TypedResult<T> & { readonly error?: undefined })
  | { readonly error: DbClusterError }
)

/** Filters work among the options too. */
const ACROSS_OPTIONS: OptionNames<AcrossOptions> = {
  ...QUERY_OPTIONS,
  args: '',
  after: '',
  types: '',
  onProgress: '',
  ...FILTER_OPTIONS,
}

interface Across {
  readonly caller: Caller
  readonly filters: ListFilters
  readonly statement: string | SqlFragment
}

/** Runs one read in each selected database. */
export async function* queryAcross<T>(given: Across, options: AcrossOptions = {}): AsyncGenerator<AcrossResult<T>> {
  checkOptions('databases.query', given.filters, FILTER_OPTIONS)
  checkOptions('databases.query', options, ACROSS_OPTIONS)
  const across = { ...given, filters: filtersIn(options, given.filters) }
  // The cursor of a list is the name with its app.
  const { cursor } = { ...selectionOf(options), ...selectionOf(given.filters) } as { cursor?: string }
  const after = options.after === undefined ? cursor?.slice(cursor.indexOf('_') + 1) : checkDatabaseName(options.after)
  const missing = new Set(namedIn(across.filters).filter((name) => name > (after ?? '')))
  for await (const result of queryPages<T>(across, { ...options, after })) {
    missing.delete(result.database)
    yield result
  }
  for (const database of missing) yield { database, error: notFound(database) }
}

async function* queryPages<T>(
  { caller, filters, statement }: Across,
  options: AcrossOptions,
): AsyncGenerator<AcrossResult<T>> {
  const { args, consistency, types, onProgress } = options
  const reading = {
    statement: toStatement(statement, args),
    ...(consistency && { consistency }),
    ...(types && { types }),
  }
  const pages = new Pages(caller, { op: 'queryAll', ...filters, ...reading }, options)
  for (let after: string | null | undefined = options.after; after !== null; ) {
    const page = await pages.read(after === undefined ? {} : { after })
    for (const { database, result, error } of page.result.results) {
      if (result !== undefined) yield { database, ...resultIn<T>(result, page) }
      else if (error !== undefined) yield { database, error: ownError(fromErrorBody(error)) }
    }
    after = page.result.continue_after
    onProgress?.(pages.progress)
  }
}

/** The names in `match` that must be in the list, because no other filter can leave them out. */
const namedIn = ({ match = [], exclude, copies: _, ...others }: ListFilters): readonly string[] =>
  exclude === undefined && Object.keys(others).length === 0 ? match.filter((one) => !isPattern(one)) : []

const notFound = (database: string): DbClusterError =>
  new DbClusterError('DATABASE_NOT_FOUND', `there is no database ${JSON.stringify(database)} for this credential`, {
    hint: 'check the name in match; a pattern has * for any characters',
  })

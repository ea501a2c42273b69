import { type BackupListRequest, eachPage, LIMITS, type ListRequest, selectionOf } from '@dbcluster/protocol/client'
import { CALL_OPTIONS, type Caller, type CallOptions, callOptionsOf } from './caller.js'
import { checkOptions, type OptionNames } from './check-options.js'
import { optionNames } from './options.js'
import { toCamelCase } from './spelling.js'

/** The ways to read a list that grows with the number of databases. All filters of a call must match. */
export interface DatabaseList<Item, Request = ListRequest> {
  /** The list in one request, sorted by name: all of it, unless the options have filters or a limit. */
  list(options?: Request & CallOptions): Promise<readonly Item[]>
  /** One page, by default of 100 databases. Pass its `nextCursor` as `cursor` to get the next one; it is null on the last page. */
  listPage(options?: Request & CallOptions): Promise<ListPage<Item>>
  /** Goes through the list, and fetches a page when it needs one. `limit` is the size of a page, `timeoutMs` the time for each. */
  iterate(options?: Request & CallOptions): AsyncIterable<Item>
}

/** One page of a list. */
export interface ListPage<Item> {
  readonly databases: readonly Item[]
  /** The `cursor` of the next page; null on the last. */
  readonly nextCursor: string | null
}

const PAGE_SIZE = 100

/** What selects from a list. The nodes refuse `exists` in other lists than that of backups. */
export const FILTER_OPTIONS: OptionNames<BackupListRequest> = optionNames('backups', {
  'databases.page()': 'filter unhealthy sort offset',
  'createClient({ app })': 'app',
})

/** The options of a list. */
export const LIST_OPTIONS: OptionNames<BackupListRequest & CallOptions> = { ...FILTER_OPTIONS, ...CALL_OPTIONS }

/** The list of databases, or that of their backups. */
export const createList = <Item>(caller: Caller, op: 'list' | 'backups'): DatabaseList<Item> => {
  const read = async (options: ListRequest & CallOptions = {}, more?: ListRequest) => {
    checkOptions(op, options, LIST_OPTIONS)
    // A query string cannot say that there is no pattern. Without the parameter, all databases would be selected.
    if (options.match?.length === 0) return { databases: [], next_cursor: null }
    return (await caller.call<typeof op>({ op, ...selectionOf(options), ...more }, callOptionsOf(options))).result
  }
  return {
    list: async (options) => toCamelCase((await read(options)).databases),
    listPage: async (options) => toCamelCase(await read(options, { limit: options?.limit ?? PAGE_SIZE })),
    async *iterate(options) {
      const limit = options?.limit ?? LIMITS.databasesPerPage
      for await (const page of eachPage((position) => read(options, { limit, ...position })))
        yield* toCamelCase<Item[]>(page.databases)
    },
  }
}

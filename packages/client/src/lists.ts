import { eachPage, LIMITS, type ListRequest, type Paged, selectionOf } from '@dbcluster/protocol/client'
import type { CallOptions } from './caller.js'

/** The ways to read a list that grows with the number of databases. All filters of a call must match. */
export interface DatabaseList<Item, Request = ListRequest> {
  /** The list in one request, sorted by name: all of it, unless the options have filters or a limit. */
  list(options?: Request & CallOptions): Promise<readonly Item[]>
  /** One page, by default of 100 databases. Pass its `next_cursor` as `cursor` to get the next one; it is null on the last page. */
  listPage(options?: Request & CallOptions): Promise<ListPage<Item>>
  /** Goes through the list, and fetches a page when it needs one. `limit` is the size of a page, `timeoutMs` the time for each. */
  iterate(options?: Request & CallOptions): AsyncIterable<Item>
}

/** One page of a list. */
export interface ListPage<Item> extends Required<Paged> {
  readonly databases: readonly Item[]
}

const PAGE_SIZE = 100

/** @param request sends the operation of the list with these fields */
export const createList = <Item>(
  request: (fields: ListRequest, options: CallOptions) => Promise<Paged & { readonly databases: readonly Item[] }>,
): DatabaseList<Item> => {
  const read = async (options: ListRequest & CallOptions = {}, more?: ListRequest) =>
    // A query string cannot say that there is no pattern. Without the parameter, all databases would be selected.
    options.match?.length === 0
      ? { databases: [], next_cursor: null }
      : request({ ...selectionOf(options), ...more }, options)
  return {
    list: async (options) => (await read(options)).databases,
    listPage: async (options) => (await read(options, { limit: options?.limit ?? PAGE_SIZE })) as ListPage<Item>,
    async *iterate(options) {
      const limit = options?.limit ?? LIMITS.databasesPerPage
      for await (const page of eachPage((position) => read(options, { limit, ...position }))) yield* page.databases
    },
  }
}

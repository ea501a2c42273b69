import type { OperationOf } from '@dbcluster/client'
import { eachPage, type ListRequest, type OperationResults } from '@dbcluster/protocol'
import type { AskNetwork } from './key-connection.js'

/** The number of databases per page. A page must be small enough that the nodes can read the file sizes of all its databases within 5 s. */
export const PAGE_SIZE = 500

type List = 'list' | 'inventory' | 'backups' | 'databases'

/** Fetches all pages of a list, or only one page if the operation has a `limit`. */
export const fetchPages = async <O extends List>(
  ask: AskNetwork,
  operation: OperationOf<O> & ListRequest,
): Promise<readonly OperationResults[O][]> => {
  const { limit }: ListRequest = operation
  if (limit !== undefined) return [await ask<O>(operation)]
  const pages: OperationResults[O][] = []
  for await (const page of eachPage((position) => ask<O>({ ...operation, limit: PAGE_SIZE, ...position })))
    pages.push(page)
  return pages
}

import type { OperationOf } from '@dbcluster/client'
import {
  eachPage,
  isDbClusterError,
  LISTED_STATUSES,
  type ListFilters,
  type ListRequest,
  type OperationResults,
  parseLabelFilters,
  selects,
} from '@dbcluster/protocol'
import { type Command, Option } from 'commander'
import type { AskNetwork } from './key-connection.js'
import { listOption } from './options.js'

/** The nodes measure the files of each database on a page, and have 5 s for that. */
const PAGE_SIZE = 500

/** The values of {@link filterOptions}. */
export interface FilterOptions extends Pick<ListFilters, 'prefix' | 'pattern' | 'status'> {
  readonly label?: readonly string[]
}

/** Adds the options that select databases. */
export const filterOptions = (command: Command): Command =>
  command
    .option('--prefix <text>', 'only databases whose name begins with this')
    .option('--pattern <pattern>', "only databases whose name matches, such as 'tenant-*'; ? is one character")
    .option(
      '--label <key=value>',
      'only databases with this label; may be repeated',
      (text, earlier: readonly string[] = []) => listOption(text, earlier),
    )
    .addOption(new Option('--status <status>', 'only databases with this status').choices(LISTED_STATUSES))

/** The fields of a list operation: only those that the user gave. @throws DbClusterError `INVALID_VALUE` */
export const filtersOf = ({
  app,
  prefix,
  pattern,
  label,
  status,
}: FilterOptions & { readonly app?: string }): ListFilters & { readonly app?: string } => ({
  ...(app !== undefined && { app }),
  ...(prefix !== undefined && { prefix }),
  ...(pattern !== undefined && { pattern }),
  ...(label !== undefined && { labels: parseLabelFilters(label) }),
  ...(status !== undefined && { status }),
})

type List = 'list' | 'inventory' | 'backups' | 'databases'

/**
 * Fetches a list page by page; with a `limit`, only that page. Nodes that know no pages yet send the whole list at once, unless the
 * operation has filters.
 */
export const fetchPages = async <O extends List>(
  ask: AskNetwork,
  operation: OperationOf<O> & ListRequest,
): Promise<readonly OperationResults[O][]> => {
  const { limit }: ListRequest = operation
  if (limit !== undefined) return [await ask<O>(operation)]
  const pages: OperationResults[O][] = []
  try {
    for await (const page of eachPage((position) => ask<O>({ ...operation, limit: PAGE_SIZE, ...position })))
      pages.push(page)
    return pages
  } catch (error) {
    const knowsNoPages = isDbClusterError(error) && ['UPGRADE_REQUIRED', 'NOT_ADMITTED'].includes(error.code)
    if (!knowsNoPages || selects(operation)) throw error
    return [await ask<O>(operation)]
  }
}

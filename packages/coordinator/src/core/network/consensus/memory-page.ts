import { compareText, type NodeMessageOf } from '@dbcluster/protocol'
import type { CoreContext } from '../../context.js'
import { type AcceptorTable, ENTRIES_PER_PAGE } from './acceptor-table.js'

type Page = Pick<NodeMessageOf<'NODE_ACCEPTOR_PAGE'>, 'entries' | 'records' | 'last'>

/** The votes and the settings of the first names after this one. A node may have the settings of a name without a vote on it. */
export const pageAfter = ({ table, isDormant }: CoreContext, acceptors: AcceptorTable, after: string): Page => {
  const page = acceptors.page(after)
  // Nodes before 0.4.0 refuse a page with records.
  if (isDormant) return page
  const known = table.usableDatabases('', { after, limit: ENTRIES_PER_PAGE + 1 })
  // The page ends with the list that is cut first. Its last name must be on it, with settings or without.
  const ends = [page.last ? undefined : page.entries.at(-1), known[ENTRIES_PER_PAGE]]
  const [end] = ends.flatMap((one) => one?.name ?? []).sort()
  const fits = ({ name }: { readonly name: string }): boolean => end === undefined || name <= end
  const records = known.filter(fits).filter(({ name, settings }) => settings !== undefined || name === end)
  return { entries: page.entries.filter(fits), records, last: end === undefined }
}

/** The name after which the next page begins. */
export const lastNameOf = ({ entries, records }: Page): string => {
  const [entry = '', record = ''] = [entries.at(-1)?.name, records?.at(-1)?.name]
  return compareText(entry, record) > 0 ? entry : record
}

import { compareText, type NodeMessageOf } from '@dbcluster/protocol'
import type { CoreContext } from '../../context.js'
import { type AcceptorTable, ENTRIES_PER_PAGE } from './acceptor-table.js'

/** A dormant node also takes part in a change of the roster. Older nodes refuse a page with records, and newer ones rely on them. */
const RECORDS_LEVEL = 4

/** What an acceptor remembers of a range of names. */
export type Page = Pick<NodeMessageOf<'NODE_ACCEPTOR_PAGE'>, 'entries' | 'records' | 'last'>

/** One page of votes and settings, for the names that follow `after`. A name can have settings without a vote. */
export const pageAfter = ({ table, level }: CoreContext, acceptors: AcceptorTable, after: string): Page => {
  const page = acceptors.page(after)
  if (level < RECORDS_LEVEL) return page
  const known = table.usableDatabases('', { after, limit: ENTRIES_PER_PAGE + 1 })
  // End the page where the first of the two lists is cut. Include that last name even without settings, because the next page
  // starts after it.
  const ends = [page.last ? undefined : page.entries.at(-1), known[ENTRIES_PER_PAGE]]
  const [end] = ends.flatMap((one) => one?.name ?? []).sort()
  const fits = ({ name }: { readonly name: string }): boolean => end === undefined || name <= end
  // Anti-entropy would take minutes to bring many records to a newcomer, so a large copy has them all.
  const records = known
    .filter(fits)
    .filter(({ name, settings }) => acceptors.isLarge || settings !== undefined || name === end)
  return { entries: page.entries.filter(fits), records, last: end === undefined }
}

/** Equal pages have the same hash on all nodes. Call it before the table changes. */
export const hashOfPage = ({ table }: CoreContext, { entries, records = [], last }: Page): string =>
  table.hashWith(records, [entries, last])

/** The name after which the next page begins. */
export const lastNameOf = ({ entries, records }: Page): string => {
  const [entry = '', record = ''] = [entries.at(-1)?.name, records?.at(-1)?.name]
  return compareText(entry, record) > 0 ? entry : record
}

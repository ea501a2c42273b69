import type { Client, ListFilters } from '@dbcluster/client'
import { LIMITS } from '@dbcluster/protocol/client'

/** The databases of one query. */
export interface Chosen {
  readonly filters: ListFilters
  /** The number of databases that pass the filters, and are not left out. */
  readonly count: number
  /** The templates that pass the filters, and are left out. */
  readonly templates: readonly string[]
  /** The branches and restored copies that pass the filters, and are left out. */
  readonly copies: readonly string[]
}

interface ChooseOptions {
  readonly app: string
  readonly withAll: boolean
  readonly signal: AbortSignal
  /** Gets the number of databases so far, after each page. */
  onListed(count: number): void
}

/** Counts the databases that pass the filters. Templates, branches and restored copies count only `withAll`. */
export const choose = async (
  databases: Client['databases'],
  filters: ListFilters,
  { app, withAll, signal, onListed }: ChooseOptions,
): Promise<Chosen> => {
  // Without `app`, an operator gets the pages of all apps.
  const request = { ...filters, app, limit: LIMITS.databasesPerPage }
  const { total } = await databases.page({ ...request, limit: 1 }, { signal })
  if (withAll) return { filters, count: total, templates: [], copies: [] }
  const selected = await databases.behind({ ...filters, limit: 1, signal })
  // The filters may select a template and none of its sign-ups.
  const { templates: match } =
    Object.keys(filters).length === 0 ? selected : await databases.behind({ limit: 1, signal })
  // `behind` counts no copies. If there are none, the slow list of all databases is not needed.
  const { upToDate, behind, different, ahead, unknown, withoutTemplate } = selected.counts
  const hasCopies = upToDate + behind + different + ahead + unknown + withoutTemplate !== total
  if (!hasCopies && match.length <= LIMITS.listPatterns) {
    const templates = match.length === 0 ? [] : await databases.list({ ...filters, match, signal })
    return { filters, count: total - templates.length, templates, copies: [] }
  }
  const known = new Set(match)
  const [templates, copies]: [string[], string[]] = [[], []]
  let count = 0
  // No filter selects by the mere presence of a label, so the page looks at the labels itself.
  for (let cursor: string | null | undefined; cursor !== null; ) {
    const page = await databases.page({ ...request, ...(cursor && { cursor }) }, { signal })
    cursor = page.nextCursor ?? null
    for (const { database, labels } of page.databases) {
      if (known.has(database)) templates.push(database)
      else if ((labels?.branch_of ?? labels?.restored_from) !== undefined) copies.push(database)
      else count += 1
    }
    onListed(count)
  }
  return { filters, count, templates, copies }
}

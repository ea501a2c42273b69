import type { Client, ListFilters, SqlValue } from '@dbcluster/client'
import { eachPage, LIMITS } from '@dbcluster/protocol/client'
import { asSentence } from '../../format.js'

/** The query ends at the database with which it reaches this many rows. */
export const ROWS_MAX = 100_000

type Databases = Client['databases']

/** The databases of one query. */
export interface Chosen {
  readonly filters: ListFilters
  readonly names: readonly string[]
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

/** Lists the databases that pass the filters. Templates, branches and restored copies count only `withAll`. */
export const choose = async (
  databases: Databases,
  filters: ListFilters,
  { app, withAll, signal, onListed }: ChooseOptions,
): Promise<Chosen> => {
  if (withAll) return { filters, names: await databases.list({ ...filters, signal }), templates: [], copies: [] }
  // Without the filters: they may select a template and none of its sign-ups.
  const known = new Set((await databases.behind({ limit: 1, signal })).templates)
  const [names, templates, copies]: [string[], string[], string[]] = [[], [], []]
  // Without `app`, an operator gets the pages of all apps.
  const request = { ...filters, app, limit: LIMITS.databasesPerPage }
  for await (const page of eachPage((position) => databases.page({ ...request, ...position }, { signal }))) {
    for (const { database, labels } of page.databases) {
      if (known.has(database)) templates.push(database)
      else if ((labels?.branch_of ?? labels?.restored_from) !== undefined) copies.push(database)
      else names.push(database)
    }
    onListed(names.length)
  }
  return { filters, names, templates, copies }
}

/** What the databases have answered so far. Each database is read, has failed, or is still to be read. */
export interface Found {
  readonly sql: string
  readonly chosen: Chosen
  readonly columns: readonly string[] | undefined
  /** Each begins with the name of its database. */
  readonly values: readonly (readonly SqlValue[])[]
  readonly failures: readonly { readonly database: string; readonly reason: string }[]
  /** The number of databases whose rows are in `values`. */
  readonly read: number
}

/** Runs one read in each chosen database, and reports after each. The reports share their lists. It wakes no database. */
export async function* readMany(
  databases: Pick<Databases, 'query'>,
  { chosen, sql }: Pick<Found, 'chosen' | 'sql'>,
  signal: AbortSignal,
): AsyncGenerator<Found> {
  const values: Found['values'][number][] = []
  const failures: Found['failures'][number][] = []
  let found: Found = { sql, chosen, columns: undefined, values, failures, read: 0 }
  yield found
  const waiting = new Set(chosen.names)
  if (waiting.size === 0) return
  const exclude = [...chosen.templates, ...chosen.copies].slice(0, LIMITS.listPatterns)
  const filters = { ...chosen.filters, ...(exclude.length > 0 && { exclude }) }
  for await (const one of databases.query(filters, sql, { signal })) {
    const { database } = one
    // It is new, or `exclude` had no room for it.
    if (!waiting.delete(database)) continue
    if (one.error !== undefined) failures.push({ database, reason: asSentence(one.error.message) })
    else if (JSON.stringify(one.columns) !== JSON.stringify(found.columns ?? one.columns))
      failures.push({ database, reason: 'Its result has other columns.' })
    else {
      for (const row of one.values) values.push([database, ...row])
      found = { ...found, columns: one.columns, read: found.read + 1 }
    }
    yield { ...found }
    if (values.length >= ROWS_MAX) return
  }
  for (const database of waiting) failures.push({ database, reason: 'It was deleted, or no longer matches.' })
  yield { ...found }
}

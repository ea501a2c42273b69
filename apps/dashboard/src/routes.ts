/** A database by its app and the app's name for it. */
export interface DatabaseRef {
  readonly app: string
  readonly database: string
}

export const TABS = ['about', 'rows', 'sql', 'queries', 'history', 'branches', 'backups', 'keys'] as const
export type Tab = (typeof TABS)[number]

const PLAIN_PAGES = ['overview', 'nodes', 'databases', 'query', 'migrations', 'jobs', 'capacity', 'keys'] as const

/** One view. Its address is the fragment of the URL, so no server sees it. */
export type Route = { readonly query: URLSearchParams } & (
  | { readonly page: (typeof PLAIN_PAGES)[number] | 'unknown' }
  | ({ readonly page: 'database'; readonly tab: Tab } & DatabaseRef)
)

/** Values of an address. Empty ones are left out. */
export type Query = Readonly<Record<string, string | number | undefined>>

/** Reads a fragment such as `#/databases/demo/users/rows?table=orders`. */
export const parseRoute = (hash: string): Route => {
  const [, path = '', search = ''] = /^#?\/?([^?]*)\??(.*)$/s.exec(hash) ?? []
  const query = new URLSearchParams(search)
  const [first, app, database, given = 'about', more] = path.replace(/\/$/, '').split('/')
  const page = PLAIN_PAGES.find((name) => name === (first || 'overview'))
  if (page !== undefined && app === undefined) return { page, query }
  const tab = TABS.find((name) => name === given)
  if (page !== 'databases' || !app || !database || tab === undefined || more !== undefined)
    return { page: 'unknown', query }
  return { page: 'database', app, database, tab, query }
}

/** The address of a page. */
export const hrefOf = (path: string, query: Query = {}): string => {
  const given = Object.entries(query).filter(([, value]) => value !== undefined && value !== '')
  const search = new URLSearchParams(given.map(([name, value]) => [name, String(value)])).toString()
  return `#/${path}${search === '' ? '' : `?${search}`}`
}

/** The address of a tab of a database. Names need no escapes: they have only letters, digits, `-` and `_`. */
export const databaseHref = ({ app, database }: DatabaseRef, tab: Tab = 'about', query?: Query): string =>
  hrefOf(`databases/${app}/${database}${tab === 'about' ? '' : `/${tab}`}`, query)

/** The number of a page in an address, from 1. */
export const pageIn = (query: URLSearchParams): number =>
  /^[1-9]\d{0,8}$/.test(query.get('page') ?? '') ? Number(query.get('page')) : 1

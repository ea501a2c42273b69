import { DbClusterError } from '../../errors.js'
import type { ShortText } from '../fields.js'

/** The statuses that a list can select. A database that is still being created is in no list. */
export const LISTED_STATUSES = ['active', 'hibernating', 'waking', 'unavailable'] as const

/** The label of a database that a restore has made from another one. Its value is that name. */
export const RESTORED_LABEL = 'restored_from'

/** Whether an entry of `match` is a pattern, and not a name. */
export const isPattern = (text: string): boolean => /[*?]/.test(text)

/**
 * Selects databases of a list. A database must pass every filter that is given. Names are compared without their app; in an
 * operator's list of all apps, the full name (`myapp_users`) may match too.
 */
export interface ListFilters {
  /** The beginning of the name. */
  readonly prefix?: Filter
  /** The whole name, with `*` for any characters and `?` for one: `tenant-*`. */
  readonly pattern?: Filter
  /**
   * Names or patterns, of which one must match. Here a pattern leaves out a copy that a restore has made under another name, if it
   * also matches the original, which the label `restored_from` names, and the original still exists.
   */
  readonly match?: Patterns
  /** Names or patterns, of which none may match. */
  readonly exclude?: Patterns
  /** Whether the patterns of `match` select restored copies too. @default false */
  readonly copies?: boolean
  /** A part of the name. */
  readonly search?: Filter
  /** Labels that the database has, with these values. `branch_of` and `restored_from` leave out the copies of an earlier database of that name. @maxProperties LIMITS.labels @http label @option labels @form labels */
  readonly labels?: Readonly<Record<string, ShortText>>
  readonly status?: (typeof LISTED_STATUSES)[number]
}

/** Filters, and one page of what they select, in the order of the names. */
export interface ListRequest extends ListFilters {
  /** The most databases on the page: from 1 to 1,000. @default all */
  readonly limit?: PageSize
  /** `next_cursor` of the page before. It stays valid while databases are created and deleted. @default the first page @guess nextCursor */
  readonly cursor?: Filter
}

type Filter = ShortText

/** @maxItems LIMITS.listPatterns */
type Patterns = readonly ShortText[]

/** The most databases on the page. @minimum 1 @maximum LIMITS.databasesPerPage */
export type PageSize = number

/** The part of an answer that leads to the next page. */
export interface Paged {
  /** The `cursor` of the next page; null on the last. Absent if the request had no filter, limit or cursor. */
  readonly next_cursor?: string | null
}

/** The filters of level 4. */
const SELECTOR_FIELDS = ['match', 'exclude', 'copies']

/** The fields that select from a list. `exists` is for backups, `names` for inventories that nodes request from each other. */
const LIST_FIELDS = [
  'prefix',
  'pattern',
  'search',
  'labels',
  'status',
  'limit',
  'cursor',
  'exists',
  'names',
  ...SELECTOR_FIELDS,
]

/** The fields of an object that select from a list, without those that are undefined. */
export const selectionOf = <T extends object>(given: T): Pick<T, keyof T & keyof ListRequest> =>
  Object.fromEntries(
    Object.entries(given).filter(([field, value]) => LIST_FIELDS.includes(field) && value !== undefined),
  ) as T

/** Requests one page after the other. A database that exists all the time is on exactly one of them. */
export async function* eachPage<P extends Paged>(
  request: (position: Pick<ListRequest, 'cursor'>) => Promise<P>,
): AsyncGenerator<P> {
  let page = await request({})
  yield page
  while (typeof page.next_cursor === 'string') {
    page = await request({ cursor: page.next_cursor })
    yield page
  }
}

/**
 * Reads label filters as the HTTP API and the command take them: `plan=pro`.
 * @throws DbClusterError `INVALID_VALUE`
 */
export const parseLabelFilters = (texts: readonly string[]): Record<string, string> => {
  const labels = new Map<string, string>()
  for (const text of texts) {
    const at = text.indexOf('=')
    const [key, value] = [text.slice(0, at), text.slice(at + 1)]
    if (at < 1 || (labels.get(key) ?? value) !== value) {
      throw new DbClusterError('INVALID_VALUE', `${JSON.stringify(text.slice(0, 80))} is not a valid label filter`, {
        hint: 'write KEY=VALUE, such as plan=pro, and give each key once',
      })
    }
    labels.set(key, value)
  }
  return Object.fromEntries(labels)
}

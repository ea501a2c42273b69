import { setImmediate as nextTurn } from 'node:timers/promises'
import { databaseHealth, type NameRange, settingsOf, stemsFromEarlier, toldCondition } from '@dbcluster/metadata'
import {
  type DatabaseRecord,
  type DatabaseSummary,
  DbClusterError,
  finalName,
  isInternalName,
  isPattern,
  type ListRequest,
  type Paged,
  RESTORED_LABEL,
  selectionOf,
} from '@dbcluster/protocol'
import type { View } from './view.js'

/** Records that a scan reads before it lets the event loop run: about a millisecond of work. */
const SLICE = 1_000
/** Copies of copies are followed for so many steps. */
const CHAIN_MAX = 8

/** Where a list comes from. */
export interface DatabaseSource {
  /** The databases whose full names begin with the prefix, sorted. */
  databases(prefix: string, range?: NameRange): readonly DatabaseRecord[]
}

/** A source with only these databases, so that a list need not read the others. Without names, the source itself. */
export const narrowed = (source: DatabaseSource, names: readonly string[] | undefined): DatabaseSource => {
  if (names === undefined) return source
  const records = [...new Set(names)].sort().flatMap((name) => recordOf(source, name))
  return {
    databases: (prefix, { after = '', limit } = {}) =>
      records.filter(({ name }) => name > after && name.startsWith(prefix)).slice(0, limit),
  }
}

const recordOf = (source: DatabaseSource, name: string): readonly DatabaseRecord[] =>
  source.databases(name, { limit: 1 }).filter((record) => record.name === name)

/** One page of a list. */
export interface Page<T> {
  readonly items: readonly T[]
  /** Belongs into the answer. */
  readonly paged: Paged
}

/**
 * The databases that one request selects. The cursor is the full name of the last database of a page, so the nodes keep no state
 * for it, and any node can answer for the next page.
 */
export class Selection {
  readonly #view: View
  readonly #request: ListRequest
  readonly #up: ReadonlySet<string>
  /** The patterns of `match` that leave a restored copy out, by its full name. It has the copies of the slice that is being read. */
  readonly #leftOutBy = new Map<string, readonly string[]>()

  /**
   * @param up peer ids of the nodes that are up, for the filter by status
   * @throws DbClusterError `INVALID_VALUE` for a prefix or pattern that no name can match, and for a cursor of another list
   */
  constructor(view: View, request: ListRequest, up: ReadonlySet<string>) {
    const { prefix = '', pattern = '*', match = [], exclude = [], cursor } = request
    if (!/^[a-z0-9_-]*$/.test(prefix)) throw invalid('prefix', prefix, `use ${NAME_CHARS}; only a pattern takes "*"`)
    const wrong = [pattern, ...match, ...exclude].find((one) => !/^[a-z0-9_*?-]+$/.test(one))
    if (wrong !== undefined)
      throw invalid('pattern', wrong, `use ${NAME_CHARS}, "*" for any characters, and "?" for one: tenant-*`)
    if (cursor !== undefined && !(isInternalName(cursor) && cursor.startsWith(view.prefix)))
      throw invalid('cursor', cursor, 'send next_cursor of the page before, or leave it out for the first page')
    this.#view = view
    this.#request = request
    this.#up = up
  }

  /** Whether a database of this full name is selected. @param record undefined if the database does not exist */
  includes(name: string, record: DatabaseRecord | undefined): boolean {
    const { cursor = '', labels = {}, status, exclude = [] } = this.#request
    if (name <= cursor || !this.#view.sees(name) || finalName(name) !== name) return false
    const forms = this.#formsOf(name)
    const isNamed =
      forms.some((form) => this.#matches(form, this.#leftOutBy.get(name))) &&
      !forms.some((form) => exclude.some((one) => fits(form, one)))
    const wanted = Object.entries(labels)
    if (!isNamed || record === undefined) return isNamed && status === undefined && wanted.length === 0
    if (wanted.some(([key, value]) => settingsOf(record).labels[key] !== value)) return false
    return this.hasStatus(record)
  }

  /** Whether databases outside the selection decide on it: a restored copy depends on its original, and a label may name one. */
  get dependsOnOthers(): boolean {
    return this.#request.match !== undefined || this.#originals.length > 0
  }

  /** Whether a database passes the filter by status. */
  hasStatus(record: DatabaseRecord): boolean {
    const { status } = this.#request
    if (status === undefined) return true
    const conditionOf = (peerId: string) => (this.#up.has(peerId) ? toldCondition(record, peerId) : 'unreachable')
    return databaseHealth(record, conditionOf).status === status
  }

  /** Reads the page. Without a filter, that costs in proportion to its size. */
  async read(source: DatabaseSource): Promise<Page<DatabaseRecord>> {
    return this.cut(await this.find(source), ({ name }) => name)
  }

  /** The first selected records: more than the limit, or all. @param isWanted a further filter */
  async find(
    source: DatabaseSource,
    isWanted: (record: DatabaseRecord) => boolean = () => true,
  ): Promise<readonly DatabaseRecord[]> {
    const { limit = Number.POSITIVE_INFINITY } = this.#request
    const found: DatabaseRecord[] = []
    let after = this.#request.cursor ?? ''
    for (let size = Math.min(limit, SLICE) + 1; ; size = SLICE) {
      const slice = this.#slice(source, this.#start, { after, limit: size })
      this.#findLeftOut(source, slice)
      for (const record of slice)
        if (this.includes(record.name, record) && !this.#isOfEarlier(source, record) && isWanted(record))
          found.push(record)
      if (found.length > limit || slice.length < size) return found
      after = slice.at(-1)?.name ?? after
      await nextTurn()
    }
  }

  /** Makes the page. @param found the first selected items: more than the limit, or all */
  cut<T>(found: readonly T[], nameOf: (item: T) => string): Page<T> {
    const items = found.slice(0, this.#request.limit)
    const last = items.length < found.length ? items.at(-1) : undefined
    const isAsked = Object.keys(selectionOf(this.#request)).length > 0
    return { items, paged: isAsked ? { next_cursor: last === undefined ? null : nameOf(last) } : {} }
  }

  /** The databases whose copies the labels of the request select. */
  get #originals(): readonly string[] {
    return ['branch_of', RESTORED_LABEL].flatMap((key) => this.#request.labels?.[key] ?? [])
  }

  /** Whether the name in such a label has passed to another database. While the name is unused, the label still selects the copy. */
  #isOfEarlier(source: DatabaseSource, copy: DatabaseRecord): boolean {
    if (this.#request.labels === undefined) return false
    const present = this.#originals.flatMap((name) => recordOf(source, appPrefixOf(copy) + name))
    return present.some((original) => stemsFromEarlier(copy, original))
  }

  /** What the full names of all selected databases begin with. */
  get #start(): string {
    const { prefix = '', match = [], pattern = match.length === 1 ? match.join() : '' } = this.#request
    return this.#view.app === undefined ? '' : this.#view.prefix + (prefix || headOf(pattern))
  }

  /** The next records that the credential may see and whose names may begin with `start`. Fewer than `limit`: they are the last. */
  #slice(source: DatabaseSource, start: string, { after = '', limit }: NameRange): readonly DatabaseRecord[] {
    const { names } = this.#view
    if (names !== undefined) return names.filter((name) => name > after).flatMap((name) => recordOf(source, name))
    return source.databases(start, { after, limit })
  }

  #formsOf(name: string): readonly string[] {
    const own = name.slice(name.indexOf('_') + 1)
    return this.#view.app === undefined ? [own, name] : [own]
  }

  #findLeftOut(source: DatabaseSource, slice: readonly DatabaseRecord[]): void {
    const { match = [], copies } = this.#request
    const patterns = copies === true ? [] : match.filter(isPattern)
    this.#leftOutBy.clear()
    for (const copy of patterns.length === 0 ? [] : slice.filter(isCopy))
      this.#leftOutBy.set(
        copy.name,
        patterns.filter((pattern) => this.#selectsOriginal(source, copy, pattern)),
      )
  }

  /**
   * Whether a pattern selects a database that the copy stems from. Otherwise the copy may be the customer's only database.
   * Other filters and the cursor play no part.
   */
  #selectsOriginal(source: DatabaseSource, copy: DatabaseRecord, pattern: string): boolean {
    const chain = [copy.name]
    for (let last = copy; chain.length <= CHAIN_MAX; ) {
      const label = settingsOf(last).labels[RESTORED_LABEL]
      const name = appPrefixOf(copy) + label
      // A copy was restored over its original, so the labels do not show which one is in use.
      if (label !== undefined && chain.includes(name)) return false
      const isMatch =
        label !== undefined && this.#view.sees(name) && this.#formsOf(name).some((form) => fits(form, pattern))
      const [original] = isMatch ? recordOf(source, name) : []
      if (original === undefined || stemsFromEarlier(last, original)) break
      chain.push(name)
      last = original
    }
    return chain.length > 1
  }

  #matches(name: string, leftOutBy: readonly string[] = []): boolean {
    const { prefix = '', pattern = '*', search = '', match } = this.#request
    if (!name.startsWith(prefix) || !name.includes(search.toLowerCase()) || !fits(name, pattern)) return false
    return match?.some((one) => fits(name, one) && !leftOutBy.includes(one)) ?? true
  }
}

/** A list tests each record, so it first looks for the label's entry. That is much cheaper than the settings. */
const isCopy = (record: DatabaseRecord): boolean =>
  record.settings?.entries.some(({ key }) => key.endsWith(RESTORED_LABEL)) === true &&
  settingsOf(record).labels[RESTORED_LABEL] !== undefined
const appPrefixOf = ({ name }: DatabaseRecord): string => name.slice(0, name.indexOf('_') + 1)
const headOf = (pattern: string): string => pattern.split(/[*?]/, 1)[0] ?? ''

/** The field `labels` of a database in a list, if it has any. */
export const labelsField = (record: DatabaseRecord): Pick<DatabaseSummary, 'labels'> => {
  const { labels } = settingsOf(record)
  return Object.keys(labels).length === 0 ? {} : { labels }
}

const NAME_CHARS = 'lower-case letters, digits, "-" and "_"'

const invalid = (field: string, value: string, hint: string): DbClusterError =>
  new DbClusterError('INVALID_VALUE', `${JSON.stringify(value.slice(0, 80))} is not a valid ${field}`, { hint })

/** Matches a pattern. It goes back only to the last `*`: a regular expression with many of them would take exponential time. */
const fits = (name: string, pattern: string): boolean => {
  if (pattern === '*') return true
  let [inName, inPattern] = [0, 0]
  let star: { inName: number; readonly inPattern: number } | undefined
  while (inName < name.length) {
    const wanted = pattern[inPattern]
    if (wanted === '*') star = { inName, inPattern: ++inPattern }
    else if (wanted === '?' || wanted === name[inName]) [inName, inPattern] = [inName + 1, inPattern + 1]
    else if (star !== undefined) [inName, inPattern] = [++star.inName, star.inPattern]
    else return false
  }
  return /^\**$/.test(pattern.slice(inPattern))
}

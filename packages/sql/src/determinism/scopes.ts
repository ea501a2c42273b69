import { asciiLower } from '../identifier.js'
import type { TokenRange } from '../split.js'
import type { KnownSchema } from './known-schema.js'
import { beginsQuery, type Core, type Outline, outlineOf, type Place, type Query } from './queries.js'
import { aliasOf, resultsOf } from './result-columns.js'
import { type Source, sourceOf } from './source.js'

/** A table, view, function or subquery whose rows a core reads. */
export interface TableUse {
  /** In lower case; empty for a subquery. */
  readonly name: string
  /** What qualifies its columns, in lower case; empty for a subquery without an alias. */
  readonly alias: string
  /** Without the alias. */
  readonly range: TokenRange
}

/** Words that may follow a table, and are no alias. */
const AFTER_TABLE = /^(?:ON|USING|JOIN|NATURAL|LEFT|RIGHT|FULL|INNER|CROSS|INDEXED|NOT|VALUES|SELECT|DEFAULT|WITH)$/

/** Words of queries that name no column. */
const KEYWORDS: ReadonlySet<string> = new Set(
  `ALL AND AS ASC BETWEEN BY CASE COLLATE CROSS CURRENT_DATE CURRENT_TIME CURRENT_TIMESTAMP DESC DISTINCT ELSE END ESCAPE EXCEPT
  EXISTS FALSE FROM GLOB GROUP HAVING IN INTERSECT IS ISNULL LIKE LIMIT MATCH NOT NOTNULL NULL OFFSET OR ORDER OVER PARTITION
  SELECT THEN TRUE UNION VALUES WHEN WHERE`.split(/\s+/),
)

const JSON_COLUMNS = ['key', 'value', 'type', 'atom', 'id', 'parent', 'fullkey', 'path']
/** Stands for the columns of a table that are not known. */
const ANY_NAME = '*'

/** Which tables the parts of one statement read, and what its names refer to. */
export class Scopes {
  readonly source: Source
  readonly schema: KnownSchema
  readonly outline: Outline
  /** The common tables, by name. */
  readonly #common = new Map<string, Query>()
  readonly #tables = new Map<Core, readonly TableUse[]>()
  readonly #columns = new Map<Core, ReadonlySet<string>>()
  readonly #aliases = new Map<Core, ReadonlySet<string>>()
  readonly #correlated = new Map<Query, boolean>()

  constructor(source: Source, schema: KnownSchema) {
    this.source = source
    this.schema = schema
    this.outline = outlineOf(source)
    for (const { query } of this.outline.cores) {
      if (query.nameAt !== undefined) this.#common.set(source.identifier(query.nameAt), query)
    }
  }

  /** The tables of a core. The one that it writes comes first. */
  tablesOf(core: Core): readonly TableUse[] {
    return remembered(this.#tables, core, () => {
      const isOfWrite = core.kind === 'upsert' || core.kind === 'returning'
      const target = isOfWrite ? this.#written() : core.clauses.get('target')
      return [target, core.clauses.get('from')].flatMap((range) => (range ? tablesIn(this.source, range) : []))
    })
  }

  /** Whether the rows of a table come from a query, and so have no key. */
  isQuery({ name }: TableUse): boolean {
    return name === '' || this.#common.has(name) || this.#viewText(name) !== undefined
  }

  /** The aliases of a core's result columns, in lower case. */
  aliasesOf(core: Core): ReadonlySet<string> {
    const { source } = this
    const named = (column: TokenRange): string => source.identifier(aliasOf(source, column) ?? -1)
    return remembered(this.#aliases, core, () => new Set(resultsOf(source, core).map(named).filter(Boolean)))
  }

  /** Whether a subquery uses a column of a query around it. SQLite then evaluates it for each row, and otherwise once. */
  isCorrelated(query: Query): boolean {
    return remembered(this.#correlated, query, () => {
      for (let at = query.range.from; at < query.range.end; at++) {
        const owner = this.#ownerOf(at)
        if (owner !== undefined && owner.query.depth < query.depth) return true
      }
      return false
    })
  }

  /** The innermost core that has the column or the table which this token names. */
  #ownerOf(at: number): Core | undefined {
    const { source } = this
    const name = source.name(at)
    const own = this.outline.places[at]
    const isQualifier = source.type(at + 1) === 'dot'
    const isOther = source.type(at - 1) === 'dot' || source.type(at + 1) === 'lparen' || source.keyword(at - 1) === 'AS'
    if (name === '' || isOther || KEYWORDS.has(source.keyword(at)) || own?.clause === 'with') return undefined
    for (let place: Place | undefined = own; place !== undefined; place = place.core.query.parent) {
      const { core, clause } = place
      const tables = this.tablesOf(core)
      const isTable = tables.some((table) => table.alias === name || (clause === 'from' && table.name === name))
      if (isQualifier ? isTable || (name === 'excluded' && core.kind === 'upsert') : clause === 'from' && isTable)
        return core
      if (isQualifier) continue
      const columns = this.#columnsOf(core)
      if (columns.has(name) || columns.has(ANY_NAME)) return core
      if (clause !== 'results' && this.aliasesOf(core).has(name)) return core
    }
    return undefined
  }

  /** Names that a core's tables may have as columns. For a query, these are all names that it mentions or may select. */
  #columnsOf(core: Core): ReadonlySet<string> {
    return remembered(this.#columns, core, () => {
      const columns = new Set<string>()
      const pending = new Set<string>()
      const mention = (source: Source, { from, end }: TokenRange): void => {
        for (let at = from; at < end; at++) {
          columns.add(source.name(at))
          pending.add(source.name(at))
        }
      }
      for (const { name, range } of this.tablesOf(core)) {
        if (name === '') mention(this.source, range)
        else pending.add(name)
      }
      for (const name of pending) {
        const common = this.#common.get(name)
        const view = common === undefined ? this.#viewText(name) : undefined
        if (common !== undefined) mention(this.source, namesOfCommon(this.source, common))
        else if (view !== undefined) mention(...whole(sourceOf(view)))
        else for (const column of this.#storedColumns(name)) columns.add(column)
      }
      return columns
    })
  }

  #storedColumns(name: string): readonly string[] {
    if (name === 'json_each' || name === 'json_tree') return JSON_COLUMNS
    const columns = this.schema.get(name)?.columns
    if (columns === undefined) return []
    return columns.length === 0 ? [ANY_NAME] : [...columns, 'rowid', 'oid', '_rowid_']
  }

  #viewText(name: string): string | undefined {
    if (name === '' || this.schema.has(name)) return undefined
    return this.schema.definitions?.find((one) => one.type === 'view' && asciiLower(one.name) === name)?.sql
  }

  /** Where the statement names the table that it writes. */
  #written(): TokenRange | undefined {
    const { source } = this
    const own = this.outline.cores.filter(({ query }) => query.role === 'statement')
    const into = own.find(({ from }) => source.keyword(from) === 'INTO')?.from
    if (into === undefined) return own.find(({ clauses }) => clauses.has('target'))?.clauses.get('target')
    const name = source.type(into + 2) === 'dot' ? into + 3 : into + 1
    return { from: into + 1, end: name + (source.keyword(name + 1) === 'AS' ? 3 : 1) }
  }
}

/** The tables of a FROM clause, also those of joins in parentheses. */
const tablesIn = (source: Source, { from, end }: TokenRange): readonly TableUse[] => {
  const tables: TableUse[] = []
  let isDue = true
  for (let at = from; at < end; at++) {
    const isOpen = source.type(at) === 'lparen'
    if (!isDue) {
      isDue = source.type(at) === 'comma' || source.keyword(at) === 'JOIN'
      if (isOpen) at = source.close(at)
    } else if (!isOpen || beginsQuery(source, at + 1)) {
      const table = tableAt(source, { from: at, end })
      tables.push(table)
      at = table.range.end - 1
      isDue = false
    }
  }
  return tables
}

/** `[schema.]name [(arguments)]` or `(query)`, and then `[[AS] alias]`. */
const tableAt = (source: Source, { from, end }: TokenRange): TableUse => {
  const named = source.type(from + 1) === 'dot' ? from + 2 : from
  const isQuery = source.type(from) === 'lparen'
  const open = isQuery ? from : named + 1
  const behind = open < end && source.type(open) === 'lparen' ? source.close(open) + 1 : open
  const name = isQuery ? '' : source.identifier(named)
  const aliasAt = source.keyword(behind) === 'AS' ? behind + 1 : behind
  const alias = aliasAt < end && !AFTER_TABLE.test(source.keyword(aliasAt)) ? source.identifier(aliasAt) : ''
  return { name, alias: alias || name, range: { from, end: behind } }
}

/** The list of a common table's columns, or else its query. */
const namesOfCommon = (source: Source, { nameAt = 0, range }: Query): TokenRange =>
  source.type(nameAt + 1) === 'lparen' ? { from: nameAt + 2, end: source.close(nameAt + 1) } : range

const whole = (source: Source): [Source, TokenRange] => [source, { from: 0, end: source.tokens.length }]

const remembered = <Key, Value>(known: Map<Key, Value>, key: Key, find: () => Value): Value => {
  const value = known.get(key) ?? find()
  known.set(key, value)
  return value
}

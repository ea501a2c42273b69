import { quoteIdentifier } from '../identifier.js'
import type { TokenRange } from '../split.js'
import type { Edit } from './edits.js'
import { type InsertShape, insertShapeOf } from './insert-shape.js'
import { markerSql, shortageSql } from './marker.js'
import type { Core, Place } from './queries.js'
import { aliasOf, resultsOf } from './result-columns.js'
import type { Scopes, TableUse } from './scopes.js'
import type { Source } from './source.js'
import { conflictKeysOf, hasOneRow, UPSERT_ROWS } from './upsert-rows.js'
import { refuse } from './volatile.js'

/*
 * SQL has no counter. So a row finds its random value by its number, which a window function gives. Where no window function
 * may stand, a subquery numbers the keys of all rows once, and each row looks its key up.
 */

/** One way to number the rows of a core, from 1. */
export interface Numbering {
  /** Tells it apart from the others of its statement, also in the next rewrite. */
  readonly id: number
  /** The number of the current row. It fails if there are more than `rows` rows. */
  sql(rows: number): string
  /** What it needs elsewhere in the statement. */
  edits?(rows: number): readonly Edit[]
}

/** Queries within each other that are followed. SQLite 3.45 cannot parse half as many. */
const DEPTH_MAX = 40

/** Finds the numberings of one statement. */
export class RowNumbers {
  readonly #scopes: Scopes
  readonly #source: Source
  readonly #calls: ReadonlySet<number>
  readonly #insert: InsertShape | undefined
  readonly #known = new Map<string, Numbering>()
  readonly #aliasUses = new Map<Core, boolean>()

  /** @param calls the tokens of all random functions */
  constructor(scopes: Scopes, calls: ReadonlySet<number>) {
    this.#scopes = scopes
    this.#source = scopes.source
    this.#calls = calls
    this.#insert = insertShapeOf(scopes.source, { from: 0, end: scopes.source.tokens.length })
  }

  /**
   * The numberings that together tell the evaluations of an expression apart, from the inside out. None if it is evaluated once.
   * @throws DbClusterError `NONDETERMINISTIC_SQL` where the rows cannot be numbered
   */
  around(token: number): readonly Numbering[] {
    const first = this.#scopes.outline.places[token]
    if ((first?.core.query.depth ?? 0) > DEPTH_MAX) cannot('in so deep a subquery', 'compute it in a common table')
    const numberings: Numbering[] = []
    const inner: Core[] = []
    let repeats = true
    let sorting: Core | undefined
    for (let place = first; place !== undefined; place = place.core.query.parent) {
      const numbering = repeats && this.#hasRows(place) ? this.#numbering(place, inner) : undefined
      if (numbering) numberings.push(sorting === undefined ? numbering : this.#asColumn(numbering, sorting))
      if (place.clause === 'order' || place.clause === 'group') sorting = place.core
      const { query } = place.core
      inner.push(place.core)
      repeats = query.role === 'value' && this.#scopes.isCorrelated(query)
    }
    return numberings
  }

  /** In SQLite 3.45, ORDER BY and GROUP BY cannot name the columns of an outer query. FROM can, and passes the number on. */
  #asColumn({ id, sql, edits }: Numbering, core: Core): Numbering {
    const from = core.clauses.get('from') ?? cannot('in ORDER BY without FROM', 'leave ORDER BY out')
    const column = `_dbc_outer${id}_${core.from}`
    const end = this.#source.tokens[from.end - 1]?.end ?? 0
    return {
      id,
      sql: () => column,
      edits: (rows) => [...(edits?.(rows) ?? []), { start: end, end, text: `,(SELECT ${sql(rows)}AS ${column})` }],
    }
  }

  #hasRows({ core, clause }: Place): boolean {
    if (clause === 'limit' || core.kind === 'other' || core.kind === 'values') return false
    if (core.kind === 'select') return core.clauses.has('from')
    return this.#insert === undefined || !hasOneRow(this.#source, this.#insert)
  }

  /** @param inner the cores between the expression and this place */
  #numbering({ core, clause, inAggregate }: Place, inner: readonly Core[]): Numbering {
    const isOutput = core.kind === 'select' && (clause === 'results' || clause === 'order')
    const byWindow = isOutput && inner.length === 0 && !inAggregate && !this.#usesAliases(core)
    if (core.kind === 'returning') cannot('in RETURNING of several rows', 'store it in a column, and return that')
    if (clause === 'from') cannot('in FROM or ON', 'move the condition to WHERE')
    if (!byWindow) this.#refuseHidden(core, inner)
    // SQLite may test the conditions in any order, so one in WHERE also meets rows that the others reject.
    const way = byWindow ? 'window' : clause === 'where' && core.kind !== 'upsert' ? 'filter' : 'key'
    const name = `${core.from} ${way}`
    const known = this.#known.get(name)
    if (known !== undefined) return known
    if (this.#isRecursive(core)) cannot('in a recursive SELECT', 'call it in the SELECT that reads the common table')
    const id = this.#known.size
    const made = byWindow ? counted(id, 'row_number()OVER()') : this.#byKey(core, id, way === 'filter')
    this.#known.set(name, made)
    return made
  }

  #byKey(core: Core, id: number, mayMiss: boolean): Numbering {
    const scopes = this.#scopes
    const all = scopes.tablesOf(core)
    // An UPDATE with FROM changes each row of its own table once.
    const tables = core.kind === 'select' ? all : all.slice(0, 1)
    const [first] = tables
    if (first === undefined) return cannot('without a table', 'name the table')
    if (tables.some((table) => scopes.isQuery(table))) return this.#byColumn(core, id, tables)
    const byConflict = core.kind === 'upsert' && this.#insert && conflictKeysOf(scopes, core, this.#insert)
    if (byConflict) return lookedUp(id, { ...byConflict, rows: `FROM ${UPSERT_ROWS}` }, false)
    const keys = tables.flatMap((table) => this.#keyOf(table))
    const matches = keys.map((key, at) => `_dbc_${at} IS ${key}`)
    const grouped = all.length > tables.length ? ` GROUP BY ${keys}` : ''
    return lookedUp(
      id,
      { keys, matches, order: `ORDER BY ${keys}`, rows: this.#rowsOf(core, first) + grouped },
      mayMiss,
    )
  }

  /** The rows of a view or subquery have no key. They get a further column with their number. */
  #byColumn(core: Core, id: number, [table, other]: readonly TableUse[]): Numbering {
    const source = this.#source
    const from = core.clauses.get('from')
    const hasStar = resultsOf(source, core).some(({ end }) => source.text(end - 1) === '*')
    if (core.kind !== 'select') return cannot('for the rows of a view', 'write to the table of the view')
    if (table === undefined || from === undefined || other !== undefined || hasStar || this.#hasCall(from))
      return cannot('at this place of a query that reads a view or subquery', SUBQUERY_HINT)
    const column = `_dbc_row${core.from}`
    const alias = table.alias === '' ? '' : ` AS ${quoteIdentifier(table.alias)}`
    const text = `(SELECT *,row_number()OVER()AS ${column} FROM ${source.slice(table.range)})${alias}`
    const edit = { start: source.tokens[from.from]?.start ?? 0, end: source.tokens[from.end - 1]?.end ?? 0, text }
    return { edits: () => [edit], ...counted(id, column) }
  }

  #keyOf({ name, alias }: TableUse): readonly string[] {
    const table = this.#scopes.schema.get(name)
    const rowid = ['_rowid_', 'rowid', 'oid'].find((one) => table?.columns.includes(one) !== true) ?? 'rowid'
    return (table?.key ?? [rowid]).map((column) => `${quoteIdentifier(alias)}.${quoteIdentifier(column)}`)
  }

  /** FROM and WHERE of a query that finds the rows of a core, or more of them: random conditions are left out. */
  #rowsOf(core: Core, first: TableUse): string {
    const source = this.#source
    const [target, from, where] = (['target', 'from', 'where'] as const).map((clause) => core.clauses.get(clause))
    if (from !== undefined && this.#hasCall(from) && core.kind === 'select') cannot('in FROM or ON', SUBQUERY_HINT)
    if (core.kind === 'upsert' || (from !== undefined && this.#hasCall(from)))
      return `FROM ${source.slice(first.range)} AS ${quoteIdentifier(first.alias)}`
    const conditions = (where === undefined ? [] : conditionsOf(source, where))
      .filter((range) => !this.#hasCall(range) && !this.#namesAlias(core, range))
      .map((range) => `(${source.slice(range)})`)
    const tables = [target, from].flatMap((range) => (range === undefined ? [] : [source.slice(range)]))
    return `FROM ${tables.join(',')} WHERE ${conditions.join('AND') || '1'}`
  }

  /** SQLite copies a result column to where its alias or its number stands, and a window function may not stand in these clauses. */
  #usesAliases(core: Core): boolean {
    const source = this.#source
    const isUsed = (column: TokenRange, index: number): boolean => {
      if (!this.#hasCall(column)) return false
      const alias = source.identifier(aliasOf(source, column) ?? -1)
      const isAlias = (at: number): boolean => alias !== '' && source.name(at) === alias
      return (
        (['where', 'group', 'having'] as const).some((clause) => someToken(core.clauses.get(clause), isAlias)) ||
        someToken(core.clauses.get('group'), (at) => source.text(at) === String(index + 1))
      )
    }
    const uses = this.#aliasUses.get(core) ?? resultsOf(source, core).some(isUsed)
    this.#aliasUses.set(core, uses)
    return uses
  }

  #namesAlias(core: Core, range: TokenRange): boolean {
    return someToken(range, (at) => this.#scopes.aliasesOf(core).has(this.#source.name(at)))
  }

  #hasCall(range: TokenRange): boolean {
    return someToken(range, (at) => this.#calls.has(at))
  }

  #isRecursive(core: Core): boolean {
    const { nameAt } = core.query
    return (
      nameAt !== undefined && this.#scopes.tablesOf(core).some(({ name }) => name === this.#source.identifier(nameAt))
    )
  }

  /** A subquery cannot name the key of an outer table if one of its own tables has the same name. */
  #refuseHidden(core: Core, inner: readonly Core[]): void {
    const own = inner.flatMap((one) => this.#scopes.tablesOf(one).map(({ alias }) => alias))
    const hidden = this.#scopes.tablesOf(core).find(({ alias }) => alias !== '' && own.includes(alias))
    if (hidden !== undefined) cannot(`in a subquery that reads ${hidden.alias} too`, 'give one of the two an alias')
  }
}

const SUBQUERY_HINT = 'select it as a column of a subquery, and use that column: FROM (SELECT *, random() AS r FROM …)'

const cannot = (where: string, hint: string): never =>
  refuse(`a random value for each row is not possible ${where}`, hint)

/** The number of rows is not known, so the next attempt gets four times as many values. */
const counted = (id: number, number: string): Numbering => ({
  id,
  sql: (rows) => `CASE WHEN ${number}>${rows} THEN ${shortageSql(id, String(4 * rows))}ELSE ${number} END `,
})

/** How a row finds itself among the numbered ones. */
interface Lookup {
  /** Expressions over `rows`, which get the names `_dbc_0`, `_dbc_1` and so on. */
  readonly keys: readonly string[]
  readonly matches: readonly string[]
  readonly order: string
  readonly rows: string
}

/**
 * SQLite computes the inner query once. Without an index on it, the time would grow with the square of the rows. SQLite builds one
 * only for the inner loop of a join, and only if it expects many rows. It expects 25 of each `json_each`: the first one adds an
 * outer loop, and the empty ones add to the estimate.
 */
const lookedUp = (id: number, { keys, matches, order, rows }: Lookup, mayMiss: boolean): Numbering => {
  const columns = keys.map((key, at) => `${key} AS _dbc_${at}`)
  const numbered = `SELECT ${columns},row_number()OVER(${order})AS _dbc_n,count(*)OVER()AS _dbc_all ${rows}`
  const none = `SELECT ${keys.map(() => 'NULL')},0,0 FROM json_each('[]'),json_each('[]'),json_each('[]')`
  const lookup = `FROM json_each('[0]')AS _dbc CROSS JOIN(${numbered} UNION ALL ${none})WHERE ${matches.join(' AND ')}`
  return {
    id,
    sql: (count) => {
      // Some more than there are, for rows that others insert before the next attempt.
      const found = `(SELECT CASE WHEN _dbc_all>${count} THEN ${shortageSql(id, '(_dbc_all+_dbc_all/16)')}ELSE _dbc_n END ${lookup})`
      return mayMiss ? found : `coalesce(${found},${markerSql('unnumbered')})`
    },
  }
}

const someToken = (range: TokenRange | undefined, test: (at: number) => boolean): boolean => {
  for (let at = range?.from ?? 0; at < (range?.end ?? 0); at++) if (test(at)) return true
  return false
}

/** The operands of the outermost AND. */
const conditionsOf = (source: Source, range: TokenRange): readonly TokenRange[] => {
  const parts: TokenRange[] = []
  let { from } = range
  let cases = 0
  let betweens = 0
  for (let at = from; at < range.end; at = source.type(at) === 'lparen' ? source.close(at) + 1 : at + 1) {
    const keyword = source.keyword(at)
    if (keyword === 'CASE') cases += 1
    else if (keyword === 'END' && cases > 0) cases -= 1
    else if (cases > 0) continue
    else if (keyword === 'OR') return [range]
    else if (keyword === 'BETWEEN') betweens += 1
    else if (keyword === 'AND' && betweens > 0) betweens -= 1
    else if (keyword === 'AND') {
      parts.push({ from, end: at })
      from = at + 1
    }
  }
  return [...parts, { from, end: range.end }]
}

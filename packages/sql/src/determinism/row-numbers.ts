import { chained } from '../chained.js'
import { quoteIdentifier } from '../identifier.js'
import { type Edit, insertion } from '../syntax/edits.js'
import { hasOneRow, type InsertShape, insertShapeOf } from '../syntax/insert-shape.js'
import { child, childrenOf, descendants, type Node, operandsOf, walk } from '../syntax/node.js'
import { isStar, type Position, starTablesOf, type TableUse } from '../syntax/queries.js'
import type { Tree } from '../syntax/tree.js'
import { keyOf } from './known-schema.js'
import { markerSql, shortageSql } from './marker.js'
import type { Scopes } from './scopes.js'
import { conflictKeysOf, UPSERT_ROWS } from './upsert-rows.js'
import { refuse } from './volatile.js'

/*
 * SQL has no counter. So a row finds its random value by its number, which a window function gives. Where no window function
 * may stand, a subquery numbers the keys of all rows once, and each row looks its key up.
 */

/** One way to number the rows of a core, from 1. */
export interface Numbering extends Counter {
  readonly core: Node
  /** A `filter` is a lookup by key within WHERE, which may miss. */
  readonly way: 'window' | 'key' | 'filter'
}

interface Counter {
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
  readonly #tree: Tree
  /** The random calls, and all nodes around them. */
  readonly #random = new Set<Node>()
  readonly #insert: InsertShape | undefined
  readonly #known = new Map<string, Numbering>()
  readonly #aliasUses = new Map<Node, boolean>()

  /**
   * @param calls those of all random functions
   * @param statement one of a trigger. @default the root
   */
  constructor(scopes: Scopes, calls: readonly Node[], statement?: Node) {
    this.#scopes = scopes
    this.#tree = scopes.tree
    this.#insert = insertShapeOf(scopes.tree, statement)
    for (const call of calls) {
      for (let node: Node | undefined = call; node && !this.#random.has(node); node = node.parent)
        this.#random.add(node)
    }
  }

  /**
   * The numberings that together tell the evaluations of an expression apart, from the inside out. None if it is evaluated once.
   * @throws DbClusterError `NONDETERMINISTIC_SQL` where the rows cannot be numbered
   */
  around(call: Node): readonly Numbering[] {
    const first = this.#scopes.positionOf(call)
    if (first.query.depth > DEPTH_MAX) cannot('in so deep a subquery', 'compute it in a common table')
    const numberings: Numbering[] = []
    const inner: (Node | undefined)[] = []
    let repeats = true
    let sorting: Node | undefined
    for (let position: Position | undefined = first; position !== undefined; position = position.query.parent) {
      const { core, clause, query } = position
      const numbering =
        repeats && core && this.#hasRows(core, clause) ? this.#numbering(core, position, inner) : undefined
      if (numbering) numberings.push(sorting === undefined ? numbering : this.#asColumn(numbering, sorting))
      if (clause === 'order' || clause === 'group') sorting = core
      inner.push(core)
      repeats = query.role === 'value' && this.#scopes.isCorrelated(query)
    }
    return numberings
  }

  /** In SQLite 3.45, ORDER BY and GROUP BY cannot name the columns of an outer query. FROM can, and passes the number on. */
  #asColumn(numbering: Numbering, core: Node): Numbering {
    const { id, sql, edits } = numbering
    const { end } = this.#tree.span(child(core, 'from') ?? cannot('in ORDER BY without FROM', 'leave ORDER BY out'))
    const column = `_dbcluster_outer${id}_${core.from}`
    const stars = childrenOf(core, 'result')
      .filter(({ children }) => children.length === 0)
      .map((star) => {
        const tables = starTablesOf(this.#tree, core) ?? cannot('in a subquery with this *', 'name its result columns')
        return { ...this.#tree.span(star), text: ` ${tables.map(({ alias }) => `${quoteIdentifier(alias)}.*`)} ` }
      })
    return {
      ...numbering,
      sql: () => column,
      edits: (rows) => [...(edits?.(rows) ?? []), ...stars, insertion(end, `,(SELECT ${sql(rows)}AS ${column})`)],
    }
  }

  #hasRows(core: Node, clause: Position['clause']): boolean {
    if (clause === 'limit') return false
    if (core.kind === 'select') return child(core, 'from') !== undefined
    return this.#insert === undefined || !hasOneRow(this.#insert)
  }

  /** @param inner the cores of the subqueries between the expression and this position */
  #numbering(core: Node, { clause, inAggregate }: Position, inner: readonly (Node | undefined)[]): Numbering {
    const isOutput = core.kind === 'select' && (clause === 'result' || clause === 'order')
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
    const counter = byWindow ? counted(id, 'row_number()OVER()') : this.#byKey(core, id, way === 'filter')
    const made = { core, way, ...counter } as const
    this.#known.set(name, made)
    return made
  }

  #byKey(core: Node, id: number, mayMiss: boolean): Counter {
    const scopes = this.#scopes
    const all = scopes.tablesOf(core)
    // An UPDATE with FROM changes each row of its own table once.
    const tables = core.kind === 'select' ? all : all.slice(0, 1)
    const [first] = tables
    if (first === undefined) return cannot('without a table', 'name the table')
    if (tables.some((table) => scopes.isQuery(table))) return this.#byColumn(core, id, tables)
    const byConflict = core.kind === 'upsert' && this.#insert && conflictKeysOf(scopes, core, this.#insert)
    if (byConflict) return lookedUp(id, { ...byConflict, rows: `FROM ${UPSERT_ROWS}` }, false)
    const keys = tables.flatMap((table) => keyOf(scopes.schema, table))
    const matches = keys.map((key, at) => `_dbcluster_${at} IS ${key}`)
    const grouped = all.length > tables.length ? ` GROUP BY ${keys}` : ''
    const rows = this.#rowsOf(core, first) + grouped
    return lookedUp(id, { keys, matches, order: `ORDER BY ${keys}`, rows }, mayMiss)
  }

  /** The rows of a view or subquery have no key. They get a further column with their number. */
  #byColumn(core: Node, id: number, [table, other]: readonly TableUse[]): Counter {
    const from = child(core, 'from')
    const hasStar = childrenOf(core, 'result').some(isStar)
    if (core.kind !== 'select') return cannot('for the rows of a view', 'write to the table of the view')
    if (table === undefined || from === undefined || other !== undefined || hasStar || this.#random.has(from))
      return cannot('at this place of a query that reads a view or subquery', SUBQUERY_HINT)
    const column = `_dbcluster_row${core.from}`
    const alias = table.alias === '' ? '' : ` AS ${quoteIdentifier(table.alias)}`
    const text = `(SELECT *,row_number()OVER()AS ${column} FROM ${table.text()})${alias}`
    const edit = { ...this.#tree.span({ from: from.from + 1, end: from.end }), text }
    return { edits: () => [edit], ...counted(id, column) }
  }

  /** FROM and WHERE of a query that finds the rows of a core, or more of them: random conditions are left out. */
  #rowsOf(core: Node, first: TableUse): string {
    const tree = this.#tree
    const from = child(core, 'from')
    const isRandom = from !== undefined && this.#random.has(from)
    if (isRandom && core.kind === 'select') cannot('in FROM or ON', SUBQUERY_HINT)
    if (isRandom || core.kind === 'upsert') return `FROM ${first.reference()}`
    const aliases = this.#scopes.aliasesOf(core)
    const conditions = conditionsOf(tree, child(core, 'where'))
      .filter(
        (condition) => !this.#random.has(condition) && !this.#columnsIn(condition).some((one) => aliases.has(one)),
      )
      .map((condition) => `(${tree.slice(condition)})`)
    const written = core.kind === 'select' ? [] : [first.reference()]
    const read = from === undefined ? [] : [tree.slice({ from: from.from + 1, end: from.end })]
    return `FROM ${[...written, ...read]} WHERE ${conditions.join('AND') || '1'}`
  }

  /** SQLite copies a result column to where its alias or its number stands, and a window function may not stand in these clauses. */
  #usesAliases(core: Node): boolean {
    const tree = this.#tree
    const find = (): boolean => {
      const used = new Set(childrenOf(core, 'where', 'group', 'having').flatMap((clause) => this.#columnsIn(clause)))
      const numbers = new Set(descendants(child(core, 'group')).map(({ from }) => tree.text(from)))
      const isUsed = (result: Node, index: number): boolean =>
        used.has(tree.nameOf(child(result, 'alias'))) || numbers.has(String(index + 1))
      return childrenOf(core, 'result').some((result, index) => this.#random.has(result) && isUsed(result, index))
    }
    const uses = this.#aliasUses.get(core) ?? find()
    this.#aliasUses.set(core, uses)
    return uses
  }

  #columnsIn(node: Node): readonly string[] {
    return descendants(node).flatMap((one) => (one.kind === 'column' ? this.#tree.nameOf(one) : []))
  }

  #isRecursive(core: Node): boolean {
    const common = core.parent?.parent
    const reads = ({ name }: TableUse): boolean => name === this.#tree.nameOf(common)
    return common?.kind === 'commonTable' && this.#scopes.tablesOf(core).some(reads)
  }

  /** A subquery cannot name the key of an outer table if one of its own tables has the same name. */
  #refuseHidden(core: Node, inner: readonly (Node | undefined)[]): void {
    const own = inner.flatMap((one) => (one === undefined ? [] : this.#scopes.tablesOf(one).map(({ alias }) => alias)))
    const hidden = this.#scopes.tablesOf(core).find(({ alias }) => alias !== '' && own.includes(alias))
    if (hidden !== undefined) cannot(`in a subquery that reads ${hidden.alias} too`, 'give one of the two an alias')
  }
}

const SUBQUERY_HINT = 'select it as a column of a subquery, and use that column: FROM (SELECT *, random() AS r FROM …)'

const cannot = (where: string, hint: string): never =>
  refuse(`a random value for each row is not possible ${where}`, hint)

/** The number of rows is not known, so the next attempt gets four times as many values. */
const counted = (id: number, number: string): Counter => ({
  id,
  sql: (rows) => `CASE WHEN ${number}>${rows} THEN ${shortageSql(id, String(4 * rows))}ELSE ${number} END `,
})

/** How a row finds itself among the numbered ones. */
interface Lookup {
  /** Expressions over `rows`, which get the names `_dbcluster_0`, `_dbcluster_1` and so on. */
  readonly keys: readonly string[]
  readonly matches: readonly string[]
  readonly order: string
  readonly rows: string
}

/**
 * SQLite computes the inner query once. Without an index on it, the time would grow with the square of the rows. SQLite builds one
 * only for the inner loop of a join, and only if it expects many rows. It expects 25 of each `json_each`: the first one adds an
 * outer loop, and the empty ones add to the estimate. The schema `temp` has no table that could hide the function.
 */
const lookedUp = (id: number, { keys, matches, order, rows }: Lookup, mayMiss: boolean): Counter => {
  const columns = keys.map((key, at) => `${key} AS _dbcluster_${at}`)
  const numbered = `SELECT ${columns},row_number()OVER(${order})AS _dbcluster_n,count(*)OVER()AS _dbcluster_all ${rows}`
  const none = `SELECT ${keys.map(() => 'NULL')},0,0 FROM temp.json_each('[]'),temp.json_each('[]'),temp.json_each('[]')`
  const lookup = `FROM temp.json_each('[0]')AS _dbcluster_one CROSS JOIN(${numbered} UNION ALL ${none})WHERE ${chained(matches, ' AND ')}`
  return {
    id,
    sql: (count) => {
      // Some more than there are, for rows that others insert before the next attempt.
      const found = `(SELECT CASE WHEN _dbcluster_all>${count} THEN ${shortageSql(id, '(_dbcluster_all+_dbcluster_all/16)')}ELSE _dbcluster_n END ${lookup})`
      return mayMiss ? found : `coalesce(${found},${markerSql('unnumbered')})`
    },
  }
}

/** The operands of the outermost AND of a WHERE. */
const conditionsOf = (tree: Tree, where: Node | undefined): readonly Node[] => {
  const conditions: Node[] = []
  for (const whole of operandsOf(where)) {
    walk(whole, (node) => {
      if (tree.operatorOf(node) === 'AND') return undefined
      conditions.push(node)
      return 'skip'
    })
  }
  return conditions
}

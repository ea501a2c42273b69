import { COLUMNS_MAX, exactColumn, exactIntegerColumn, exactTextColumn, withRowGuard } from './exact-values.js'
import { asciiLower, quoteIdentifier } from './identifier.js'
import { significantTokens } from './lexer.js'
import { numberParameters } from './parameters.js'
import type { StatementPlan } from './plan.js'
import { applyEdits } from './syntax/edits.js'
import { child, type Node, operandsOf } from './syntax/node.js'
import { parse } from './syntax/parse.js'
import type { Tree } from './syntax/tree.js'

/** The RETURNING clause of a statement. */
interface Clause {
  /** From the keyword to the end of the statement. */
  readonly text: string
  /** The ORDER BY and LIMIT behind it, with a space before them. `deterministicStatement` leaves none. */
  readonly tail: string
  readonly items: readonly Item[]
  readonly query: string
  readonly returnsOwnRows: boolean
}

/** One result column. */
interface Item {
  /** Without its alias. Its placeholders have numbers, because it will stand there several times. */
  readonly expression: string
  /** `*` or `table.*`. */
  readonly isStar?: boolean
  /** In lower case, if the expression is only a column. */
  readonly column?: string | undefined
}

/** ORMs send the same text with each insert. A clause lives as long as its plan. */
const CLAUSES = new WeakMap<StatementPlan, Clause>()

/** Saves the parse of a plan whose clause another process has found. */
export const rememberClause = (plan: StatementPlan, clause: Clause): void => void CLAUSES.set(plan, clause)

/** The RETURNING clause of a statement, parsed once. */
export const clauseOf = (plan: StatementPlan): Clause => {
  const known = CLAUSES.get(plan)
  if (known !== undefined) return known
  const { sql, target = '' } = plan
  const tree = parse(sql)
  const { from, end, children } = child(tree.root, 'returning') ?? { from: tree.root.end, end: 0, children: [] }
  const common = child(tree.root, 'with')
  const tables = common === undefined ? '' : sql.slice(0, tree.tokens[common.end]?.start)
  const table = `${tables === '' ? '' : 'main.'}${quoteIdentifier(target)}`
  const items = itemsOf(tree, plan, children)
  const clause = {
    text: tree.slice({ from, end: tree.root.end }),
    tail: sql.slice(tree.tokens[end - 1]?.end ?? sql.length),
    items,
    query: `${tables}SELECT ${tree.slice({ from: from + 1, end })} FROM ${table}`,
    returnsOwnRows: plan.isInsert && items.every(({ isStar, column }) => isStar || column) && hasOwnRows(tree),
  }
  CLAUSES.set(plan, clause)
  return clause
}

const itemsOf = (tree: Tree, { parameters: { uses } }: StatementPlan, results: readonly Node[]): readonly Item[] => {
  let next = 0
  return results.map((result) => {
    const [value] = operandsOf(result)
    if (value === undefined) return { expression: tree.slice(result), isStar: true }
    const span = tree.span(value)
    const numbered = []
    for (let use = uses[next]; use !== undefined && use.start < span.end; use = uses[++next]) {
      if (use.start >= span.start) numbered.push({ ...use, text: `?${use.parameter} ` })
    }
    const column = value.kind === 'column' ? tree.nameOf(value) : undefined
    return { expression: applyEdits(tree.sql, numbered, span), column }
  })
}

/** A query with the same column names and declared types as a statement's RETURNING. Its parameters have other numbers. */
export const returningAsQuery = (plan: StatementPlan): string => clauseOf(plan).query

/** Whether an INSERT returns only columns of the rows that it brings, as ORMs do. Such a result is about as small as the statement. */
export const returnsOwnRows = (plan: StatementPlan): boolean => clauseOf(plan).returnsOwnRows

/** Functions that make no large value. */
const SMALL_FUNCTIONS: ReadonlySet<string> = new Set(
  'date datetime julianday json lower strftime time unixepoch upper'.split(' '),
)

/** A SELECT and DO UPDATE bring rows that were in the database before. */
const hasOwnRows = (tree: Tree): boolean =>
  tree.all('select', 'assignment', 'cast').length === 0 &&
  tree.all('call').every((call) => SMALL_FUNCTIONS.has(tree.nameOf(call)))

/** The text of a write without its RETURNING, and how many parameters are left. A write with LIMIT stays as it is. */
export const withoutReturning = (plan: StatementPlan): { readonly plan: StatementPlan; readonly count: number } => {
  const { text, tail } = clauseOf(plan)
  if (tail !== '') return { plan, count: plan.parameters.count }
  const sql = plan.sql.slice(0, -text.length)
  const uses = plan.parameters.uses.filter(({ start }) => start < sql.length)
  const count = uses.reduce((largest, { parameter }) => Math.max(largest, parameter), 0)
  return { plan: { ...plan, sql, parameters: { ...plan.parameters, uses } }, count }
}

/** What SQLite says about the columns of {@link returningAsQuery}. */
export interface ReturnedColumns {
  readonly columns: readonly string[]
  readonly types: readonly (string | null)[]
  /** The name that `SELECT _rowid_` gives on the table. Only for an insert of new rows, whose values have their columns' affinity. */
  readonly rowid?: string
}

/** A write whose RETURNING gives values in the form that `decodeExactRows` takes. */
export interface ExactReturning {
  readonly plan: StatementPlan
  /** For an insert of new rows: the column with their rowids. It may be one more than the statement had. */
  readonly rowidAt: number | undefined
}

/** The last clause that was made for these columns. Statements with other values or times before it share it. */
const EXACT_CLAUSES = new WeakMap<
  ReturnedColumns,
  ReturnType<typeof exactClause> & { text: string; rowMaxBytes: number | undefined }
>()

/**
 * Replaces each column of RETURNING by an expression that rqlite does not convert. If `*` stands for other columns than these,
 * SQLite refuses the statement.
 * @param rowMaxBytes makes the statement fail at a larger row. It may have 100 columns then
 */
export const exactReturning = (
  plan: StatementPlan,
  returned: ReturnedColumns,
  rowMaxBytes?: number,
): ExactReturning => {
  const known = EXACT_CLAUSES.get(returned)
  const text = known !== undefined && plan.sql.endsWith(known.text) ? known.text : clauseOf(plan).text
  const head = plan.sql.slice(0, -text.length)
  if (plan.parameters.uses.every(({ start }) => start < head.length)) {
    const clause =
      known?.text === text && known.rowMaxBytes === rowMaxBytes
        ? known
        : { text, rowMaxBytes, ...exactClause(plan, returned, rowMaxBytes) }
    EXACT_CLAUSES.set(returned, clause)
    return { plan: { ...plan, sql: head + clause.exact }, rowidAt: clause.rowidAt }
  }
  const { exact, rowidAt } = exactClause(plan, returned, rowMaxBytes)
  const sql = head + exact
  const { uses } = numberParameters(sql, significantTokens(sql), plan.parameters.count)
  return { plan: { ...plan, sql, parameters: { ...plan.parameters, uses } }, rowidAt }
}

/** SQLite's rule for the affinity TEXT (https://sqlite.org/datatype3.html). */
const TEXT_TYPE = /^(?!.*int).*(?:char|clob|text)/is
/** These may also be the names of ordinary columns. */
const ROWID_NAMES: readonly string[] = ['rowid', '_rowid_']

const exactClause = (
  plan: StatementPlan,
  { columns, types, rowid }: ReturnedColumns,
  rowMaxBytes: number | undefined,
): { readonly exact: string; readonly rowidAt: number | undefined } => {
  const { items, starWidth } = withoutStars(clauseOf(plan).items, columns)
  const isNew = rowid !== undefined
  let rowidAt: number | undefined
  const exact = items.map(({ expression, isStar, column }, at) => {
    // SQLite refuses this with its own message.
    if (isStar) return expression
    if (column === undefined) return exactColumn(`(${expression})`)
    if (isNew && columns[at] === rowid && types[at] !== null && isNamed(column, rowid)) {
      rowidAt = at
      return exactIntegerColumn(expression)
    }
    return isNew && TEXT_TYPE.test(types[at] ?? '') ? exactTextColumn(expression) : exactColumn(expression)
  })
  if (isNew && rowidAt === undefined && exact.length < COLUMNS_MAX)
    rowidAt = exact.push(exactIntegerColumn('last_insert_rowid()')) - 1
  if (starWidth > 0) {
    const names = Array.from({ length: starWidth }, (_, at) => `c${at}`)
    const sameWidth = `WITH _dbc(${names})AS(SELECT*FROM main.${quoteIdentifier(plan.target ?? '')})SELECT 1 FROM _dbc`
    exact[0] = `iif(0,EXISTS(${sameWidth}),${exact[0]})`
  }
  const guarded = withRowGuard(
    exact,
    items.map(({ expression }) => expression),
    rowMaxBytes,
  )
  return { exact: `RETURNING ${guarded.join(',')}${clauseOf(plan).tail}`, rowidAt }
}

const isNamed = (column: string, name: string): boolean => !ROWID_NAMES.includes(column) && column === asciiLower(name)

/** One item for each column of a clause, and how many of them each `*` stands for. */
const withoutStars = (
  given: readonly Item[],
  columns: readonly string[],
): { readonly items: readonly Item[]; readonly starWidth: number } => {
  const stars = given.filter(({ isStar }) => isStar).length
  const starWidth = stars === 0 ? 0 : (columns.length - given.length) / stars + 1
  const items: Item[] = []
  for (const item of given) {
    const names = columns.slice(items.length, items.length + starWidth)
    if (item.expression !== '*') items.push(item)
    else items.push(...names.map((name) => ({ expression: inBackticks(name), column: asciiLower(name) })))
  }
  return { items, starWidth }
}

/** If the column is gone, SQLite refuses a name in backticks. It would take one in double quotes for a text. */
const inBackticks = (name: string): string => `\`${name.replaceAll('`', '``')}\``

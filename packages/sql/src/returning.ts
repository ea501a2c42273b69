import { verbOf } from './determinism/insert-shape.js'
import { type Source, sourceOf, splitAtCommas } from './determinism/source.js'
import { exactColumn, exactIntegerColumn, exactTextColumn } from './exact-values.js'
import { hasPhrase } from './find-code.js'
import { asciiLower, nameOf, quoteIdentifier } from './identifier.js'
import { significantTokens } from './lexer.js'
import { numberParameters } from './parameters.js'
import type { StatementPlan } from './plan.js'

/** The RETURNING clause of a statement. */
interface Clause {
  /** From the keyword to the end of the statement. */
  readonly text: string
  readonly query: string
  readonly returnsOwnRows: boolean
}

/** ORMs send the same text with each insert. A clause lives as long as its plan. */
const CLAUSES = new WeakMap<StatementPlan, Clause>()

const clauseOf = (plan: StatementPlan): Clause => {
  const known = CLAUSES.get(plan)
  if (known !== undefined) return known
  const { sql, target = '' } = plan
  const source = sourceOf(sql)
  const end = source.tokens.length
  // It is a reserved word, so outside of parentheses it can only begin the clause.
  let at = 0
  while (at < end && source.keyword(at) !== 'RETURNING')
    at = source.type(at) === 'lparen' ? source.close(at) + 1 : at + 1
  const tables = sql.slice(0, source.tokens[verbOf(source, { from: 0, end })]?.start)
  const table = `${tables === '' ? '' : 'main.'}${quoteIdentifier(target)}`
  const clause = {
    text: source.slice({ from: at, end }),
    query: `${tables}SELECT ${source.slice({ from: at + 1, end })} FROM ${table}`,
    returnsOwnRows: plan.isInsert && hasOwnRows(source, at),
  }
  CLAUSES.set(plan, clause)
  return clause
}

/** A query with the same column names and declared types as a statement's RETURNING. Its parameters have other numbers. */
export const returningAsQuery = (plan: StatementPlan): string => clauseOf(plan).query

/** Whether an INSERT returns only columns of the rows that it brings, as ORMs do. Such a result is about as small as the statement. */
export const returnsOwnRows = (plan: StatementPlan): boolean => clauseOf(plan).returnsOwnRows

const COLUMN = /^(?:(?:\w+|"[^"]+"|`[^`]+`)\.)?([a-z_]\w*|"[^"]+"|`[^`]+`)$/i
/** Rows that were in the database before. */
const OTHER_ROWS = ['SELECT', 'DO UPDATE']
/** Words before a parenthesis that make no large value. */
const SMALL_FUNCTIONS: ReadonlySet<string> = new Set(
  'conflict date datetime julianday json lower strftime time unixepoch upper'.split(' '),
)

const hasOwnRows = (source: Source, clauseAt: number): boolean => {
  if (OTHER_ROWS.some((phrase) => hasPhrase(source.sql, phrase))) return false
  const items = splitAtCommas(source, { from: clauseAt + 1, end: source.tokens.length }).map(source.slice)
  if (!items.every((item) => item === '*' || COLUMN.test(item))) return false
  for (let at = clauseAt - 1; at > 0 && source.keyword(at) !== 'VALUES'; at--) {
    const name = source.type(at + 1) === 'lparen' ? source.name(at) : ''
    if (name !== '' && !SMALL_FUNCTIONS.has(name)) return false
  }
  return true
}

/** The text of a write without its RETURNING, and how many parameters are left. */
export const withoutReturning = (plan: StatementPlan): { readonly plan: StatementPlan; readonly count: number } => {
  const sql = plan.sql.slice(0, -clauseOf(plan).text.length)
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
const EXACT_CLAUSES = new WeakMap<ReturnedColumns, { text: string; exact: string; rowidAt: number | undefined }>()

/**
 * Replaces each column of RETURNING by an expression that rqlite does not convert. If `*` stands for other columns than these,
 * SQLite refuses the statement.
 */
export const exactReturning = (plan: StatementPlan, returned: ReturnedColumns): ExactReturning => {
  const known = EXACT_CLAUSES.get(returned)
  const text = known !== undefined && plan.sql.endsWith(known.text) ? known.text : clauseOf(plan).text
  const head = plan.sql.slice(0, -text.length)
  const uses = plan.parameters.uses.filter(({ start }) => start >= head.length)
  if (uses.length === 0) {
    const clause = known?.text === text ? known : { text, ...exactClause(text, plan, returned) }
    EXACT_CLAUSES.set(returned, clause)
    return { plan: { ...plan, sql: head + clause.exact }, rowidAt: clause.rowidAt }
  }
  // Each expression stands there several times, so its placeholders need numbers.
  let numbered = ''
  let from = head.length
  for (const { start, end, parameter } of uses) {
    numbered += `${plan.sql.slice(from, start)}?${parameter} `
    from = end
  }
  const { exact, rowidAt } = exactClause(numbered + plan.sql.slice(from), plan, returned)
  const sql = head + exact
  const tokens = significantTokens(sql)
  const found = numberParameters(sql, tokens, { from: 0, end: tokens.length }, plan.parameters.count)
  return { plan: { ...plan, sql, parameters: { ...plan.parameters, uses: found.uses } }, rowidAt }
}

/** SQLite's rule for the affinity TEXT (https://sqlite.org/datatype3.html). */
const TEXT_TYPE = /^(?!.*int).*(?:char|clob|text)/is
/** These may also be the names of ordinary columns. */
const ROWID_NAMES: readonly string[] = ['rowid', '_rowid_']

const exactClause = (
  text: string,
  { target = '' }: StatementPlan,
  { columns, types, rowid }: ReturnedColumns,
): { readonly exact: string; readonly rowidAt: number | undefined } => {
  const { expressions, starWidth } = expressionsOf(sourceOf(text), columns)
  const isNew = rowid !== undefined
  let rowidAt: number | undefined
  const exact = expressions.map((expression, at) => {
    // SQLite refuses this with its own message.
    if (expression.endsWith('*')) return expression
    if (!COLUMN.test(expression)) return exactColumn(`(${expression})`)
    if (isNew && columns[at] === rowid && types[at] !== null && isNamed(expression, rowid)) {
      rowidAt = at
      return exactIntegerColumn(expression)
    }
    return isNew && TEXT_TYPE.test(types[at] ?? '') ? exactTextColumn(expression) : exactColumn(expression)
  })
  if (isNew && rowidAt === undefined) rowidAt = exact.push(exactIntegerColumn('last_insert_rowid()')) - 1
  if (starWidth > 0) {
    const names = Array.from({ length: starWidth }, (_, at) => `c${at}`)
    const sameWidth = `WITH _dbc(${names})AS(SELECT*FROM main.${quoteIdentifier(target)})SELECT 1 FROM _dbc`
    exact[0] = `iif(0,EXISTS(${sameWidth}),${exact[0]})`
  }
  return { exact: `RETURNING ${exact.join(',')}`, rowidAt }
}

const isNamed = (column: string, name: string): boolean =>
  !ROWID_NAMES.includes(asciiLower(name)) &&
  asciiLower(COLUMN.exec(column)?.[1]?.replace(/^["`]|["`]$/g, '') ?? '') === asciiLower(name)

/** One expression for each column of a clause, without aliases, and how many of them each `*` stands for. */
const expressionsOf = (
  source: Source,
  columns: readonly string[],
): { readonly expressions: readonly string[]; readonly starWidth: number } => {
  const items = splitAtCommas(source, { from: 1, end: source.tokens.length })
  const stars = items.filter(({ end }) => source.text(end - 1) === '*').length
  const starWidth = stars === 0 ? 0 : (columns.length - items.length) / stars + 1
  const expressions: string[] = []
  for (const { from, end } of items) {
    const at = expressions.length
    if (source.slice({ from, end }) === '*') expressions.push(...columns.slice(at, at + starWidth).map(inBackticks))
    else expressions.push(source.slice({ from, end: end - aliasLength(source, { from, end }, columns[at]) }))
  }
  return { expressions, starWidth }
}

/** If the column is gone, SQLite refuses a name in backticks. It would take one in double quotes for a text. */
const inBackticks = (name: string): string => `\`${name.replaceAll('`', '``')}\``

/** The tokens of an alias at the end of a result column. Without AS, the last word is one if SQLite has named the column after it. */
const aliasLength = (
  source: Source,
  { from, end }: { from: number; end: number },
  name: string | undefined,
): number => {
  const last = source.tokens[end - 1]
  if (last === undefined || end - from < 2 || source.type(end - 2) === 'dot') return 0
  if (source.keyword(end - 2) === 'AS') return 2
  return ['word', 'quoted', 'string'].includes(last.type) && nameOf(source.sql, last) === name ? 1 : 0
}

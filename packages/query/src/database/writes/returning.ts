import type { RowsResult } from '@dbcluster/protocol'
import type { RqliteResult } from '@dbcluster/rqlite'
import {
  decodeExactRow,
  exactValue,
  type StatementPlan,
  significantTokens,
  storageClasses,
  type Token,
} from '@dbcluster/sql'
import type { CheckedStatement } from '../check-statements.js'

/** With more columns, values come as rqlite converts them. Each column is returned twice, and SQLite's limit is 2,000. */
const MAX_COLUMNS = 500

/** A write whose RETURNING also gives the values as SQLite holds them. */
export interface ExactReturning {
  readonly plan: StatementPlan
  decode(result: RqliteResult): RowsResult
}

/** Whether `RETURNING *` is among what a statement gives: then the columns of its table must be known. */
export const returnsStar = (plan: StatementPlan): boolean =>
  plan.returning && returningOf(plan)?.expressions.includes('*') === true

const COLUMN = /^(?:\*|(?:(?:\w+|"[^"]+"|`[^`]+`)\.)?(?:[a-z_]\w*|"[^"]+"|`[^`]+`))$/i
/** Rows that were in the database before. Texts in quotes match too, and then the statement is sent alone. */
const OTHER_ROWS = /\bselect\b|\bdo\s+update\b/i

/** Words before a parenthesis that make no large or infinite value. */
const SMALL_FUNCTIONS: ReadonlySet<string> = new Set(
  'conflict date datetime julianday json lower strftime time unixepoch upper'.split(' '),
)

/**
 * Whether an INSERT returns only columns of the rows that it brings, as ORMs ask for. Such a result is about as small as the statement.
 * The usual ways to an infinite REAL, which rqlite cannot send, are excluded too.
 */
export const returnsOwnRows = ({ plan, args = [] }: CheckedStatement): boolean => {
  const clause = plan.isInsert && !OTHER_ROWS.test(plan.sql) ? returningOf(plan) : undefined
  if (clause === undefined || !clause.expressions.every((expression) => COLUMN.test(expression))) return false
  const tokens = significantTokens(plan.sql.slice(0, clause.start))
  const texts = tokens.map(({ type, start, end }) =>
    type === 'string' ? plan.sql.slice(start + 1, end - 1) : plan.sql.slice(start, end).toLowerCase(),
  )
  const valuesAt = texts.indexOf('values')
  const computes = ({ type }: Token, at: number): boolean => {
    const text = texts[at] ?? ''
    const isCall = at > valuesAt && (type === 'word' || type === 'quoted') && tokens[at + 1]?.type === 'lparen'
    return isCall ? !SMALL_FUNCTIONS.has(text) : ['*', '/', '+', '-'].includes(text)
  }
  return !tokens.some(computes) && ![...texts, ...Object.values(args)].some(isInfinite)
}

/** A column with a numeric type stores the text `9e999` as infinity too. */
const isInfinite = (value: unknown): boolean =>
  (typeof value === 'number' || typeof value === 'string') && Math.abs(Number(value)) === Number.POSITIVE_INFINITY

/**
 * Adds to what a RETURNING gives, behind its own columns, the same values in a form that rqlite does not convert. The
 * names are those of the columns that the statement itself asked for.
 * @param columns of the table, where {@link returnsStar}
 * @returns undefined where that cannot be done: for parameters within RETURNING, and for too many columns
 */
export const exactReturning = (plan: StatementPlan, columns: readonly string[]): ExactReturning | undefined => {
  const clause = returningOf(plan)
  if (clause === undefined || plan.parameters.uses.some(({ start }) => start > clause.start)) return undefined
  const expressions = clause.expressions.flatMap((expression) =>
    expression === '*' ? columns.map(asColumn) : [`(${expression})`],
  )
  const { length } = expressions
  if (length === 0 || length > MAX_COLUMNS) return undefined
  const values = expressions.map(exactValue)
  const decode = ({ columns: all, rows }: RqliteResult): RowsResult => {
    const own = all.length - length - 1
    // Otherwise the table has got or lost a column a moment ago, and the values come as rqlite gives them.
    const isExact = own === length
    return {
      columns: all.slice(0, own),
      rows: rows.map((row) => (isExact ? decodeExactRow(row.slice(own), length) : row.slice(0, own))),
    }
  }
  return { plan: { ...plan, sql: `${plan.sql}\n,${[...values, storageClasses(expressions)].join(',')}` }, decode }
}

/** If the column has just been renamed, SQLite refuses a name in backticks. It would take one in double quotes for a text. */
const asColumn = (name: string): string => `\`${name.replaceAll('`', '``')}\``

/**
 * What RETURNING gives, one text per column, aliases left out. It is a reserved word: outside of parentheses it can only be the clause,
 * and ends the statement.
 */
const returningOf = ({
  sql,
}: StatementPlan): { readonly start: number; readonly expressions: readonly string[] } | undefined => {
  const tokens = significantTokens(sql)
  let depth = 0
  for (const [at, { type, start, end }] of tokens.entries()) {
    if (type === 'lparen') depth += 1
    else if (type === 'rparen') depth -= 1
    else if (depth === 0 && type === 'word' && /^returning$/i.test(sql.slice(start, end))) {
      const columns = splitByComma(tokens.slice(at + 1)).map((column) => withoutAlias(sql, column))
      return { start, expressions: columns.map((column) => sql.slice(column[0]?.start, column.at(-1)?.end)) }
    }
  }
  return undefined
}

const splitByComma = (tokens: readonly Token[]): readonly (readonly Token[])[] => {
  const parts: Token[][] = [[]]
  let depth = 0
  for (const token of tokens) {
    if (token.type === 'lparen') depth += 1
    else if (token.type === 'rparen') depth -= 1
    if (depth === 0 && token.type === 'comma') parts.push([])
    else parts.at(-1)?.push(token)
  }
  return parts
}

/** Words that end an expression though they look like an alias without AS. */
const ENDS_OPERATION: ReadonlySet<string> = new Set(['END', 'NULL', 'ISNULL', 'NOTNULL'])

/** Words behind which an operand follows, so that what comes last is no alias. */
const WANTS_OPERAND: ReadonlySet<string> = new Set(
  'AND OR NOT IS IN LIKE GLOB REGEXP MATCH BETWEEN COLLATE ESCAPE DISTINCT FROM CASE WHEN THEN ELSE'.split(' '),
)

const ENDS_OPERAND: ReadonlySet<Token['type']> = new Set(['quoted', 'number', 'string', 'blob', 'variable', 'rparen'])

/**
 * The tokens of a result column without its alias (https://sqlite.org/syntax/result-column.html). Where an expression is
 * taken for an alias or the other way round, SQLite finds the text wrong: values are never.
 */
const withoutAlias = (sql: string, tokens: readonly Token[]): readonly Token[] => {
  const [last, before] = [tokens.at(-1), tokens.at(-2)]
  if (last === undefined || before === undefined || !['word', 'quoted', 'string'].includes(last.type)) return tokens
  const word = (token: Token): string => sql.slice(token.start, token.end).toUpperCase()
  if (before.type === 'word' && word(before) === 'AS') return tokens.slice(0, -2)
  if (last.type === 'word' && ENDS_OPERATION.has(word(last))) return tokens
  const operand = ENDS_OPERAND.has(before.type) || (before.type === 'word' && !WANTS_OPERAND.has(word(before)))
  return operand ? tokens.slice(0, -1) : tokens
}

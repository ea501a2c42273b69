import { asReal, DbClusterError } from '@dbcluster/protocol'
import { refusal } from '../refusals.js'
import type { Tree } from '../syntax/tree.js'
import { literalOf } from '../with-literals.js'
import type { Expression } from './expressions.js'
import { MATH_FUNCTION } from './missing-functions.js'
import type { Statement } from './statement.js'

/** Functions that the node computes. They depend on their arguments only, and take time in proportion to their size. */
const OUTERMOST = /^(?:jsonb?_array_insert|json_pretty|soundex|unistr|unistr_quote)$/
const INNER = /^(?:abs|cast|coalesce|ifnull|json|json_array|json_object|length|nullif|round|sign)$/

const isCast = (tree: Tree, at: number): boolean => tree.keyword(at) === 'CAST' && tree.text(at + 1) === '('
const isCall = (tree: Tree, at: number): boolean => tree.calledAt(at) !== '' || isCast(tree, at)
/** Each can double the length of a text. */
const isJsonBuilder = (tree: Tree, at: number): boolean => /^json_(?:array|object)$/.test(tree.calledAt(at))

const isVariable = (tree: Tree, at: number): boolean => {
  const name = tree.name(at)
  if (isCall(tree, at)) return !INNER.test(name) && !MATH_FUNCTION.test(name)
  const isType = tree.keyword(at - 1) === 'AS'
  return tree.type(at) === 'dot' || (name !== '' && !isType && !['NULL', 'AS'].includes(tree.keyword(at)))
}

/**
 * Replaces a call whose arguments are literals and parameters by its value, which the SQLite that answers reads computes.
 * @returns false if the call is not of that kind
 * @throws DbClusterError `SQL_ERROR` with SQLite's message; `SQL_TOO_LARGE`
 */
export const foldConstant = (statement: Statement, call: Expression): boolean => {
  if (!OUTERMOST.test(call.name) && !MATH_FUNCTION.test(call.name)) return false
  if (statement.count({ from: call.from + 1, end: call.end }, isVariable) > 0) return false
  const expression = expressionWithArguments(statement, call)
  if (expression === undefined) return true
  const literal = literalFor(statement, call, expression)
  spend(statement, literal.length)
  // The result of this function counts as JSON, and not as a text, for other JSON functions.
  statement.replace(call, [call.name === 'json_array_insert' ? `(json(${literal}))` : `(${literal})`])
  return true
}

/**
 * The text of a call, or of a part of it, with literals for its parameters. The work of computing it is counted.
 * @returns undefined if the statement is rewritten without its arguments
 * @throws DbClusterError `SQL_TOO_LARGE`
 */
export const expressionWithArguments = (statement: Statement, call: Expression, part = call): string | undefined => {
  const { tree } = statement
  const workPerChar = statement.count(call, isCall) * 2 ** statement.count(call, isJsonBuilder)
  let expression = ''
  let isComplete = true
  for (let at = part.from; at < part.end; at++) {
    const value = tree.type(at) === 'variable' ? statement.argument(at, () => true) : undefined
    const text = value === undefined ? tree.text(at) : literalOf(value)
    isComplete &&= value !== undefined || tree.type(at) !== 'variable'
    spend(statement, text.length * workPerChar)
    expression += `${text} `
  }
  return isComplete ? expression : undefined
}

const literalFor = (statement: Statement, call: Expression, expression: string): string => {
  // A text comes as bytes, because it may hold U+0000 or invalid UTF-8.
  const literal = `CASE typeof(v) WHEN 'real' THEN v WHEN 'text' THEN quote(CAST(v AS BLOB))||'||''''' ELSE quote(v) END`
  try {
    const value = statement.evaluate(`SELECT ${literal} FROM (SELECT ${expression} AS v)`)
    if (typeof value === 'number') return literalOf(asReal(value))
    // ORDER BY would take an integer for the number of a column.
    return /^-?\d/.test(String(value)) ? `0+ ${value}` : String(value)
  } catch (error) {
    const message = String((error as Error).message)
    throw refusal(
      'SQL_ERROR',
      message,
      `check the arguments of ${call.name}()`,
      statement.tree.tokens[call.from]?.start,
    )
  }
}

/** Counts work for the constants of a statement. @throws DbClusterError `SQL_TOO_LARGE` beyond its limit */
export const spend = (statement: Statement, chars: number): void => {
  statement.workLeft -= chars
  if (statement.workLeft >= 0) return
  throw new DbClusterError(
    'SQL_TOO_LARGE',
    "the statement has too much to compute with functions that rqlited's SQLite lacks",
    {
      hint: 'split it into several statements, or compute the values in the application',
    },
  )
}

import type { SqlArgument } from '@dbcluster/protocol'
import { child, operandsOf } from '../syntax/node.js'
import { joined, sql } from '../syntax/rewrites.js'
import type { Tree } from '../syntax/tree.js'
import { INDEX_FUNCTION, storedKey, vectorIndexOf } from '../vectors/vector-index.js'
import { foldConstant } from './constants.js'
import type { Expression } from './expressions.js'
import { withoutMathFunction } from './math.js'
import { missingFunction } from './missing-functions.js'
import { INDEX_MAX, refuseEscapedQuote, rewriteLike } from './operators.js'
import type { Position } from './positions.js'
import type { Statement } from './statement.js'
import { rewriteTime, TIME_FUNCTION } from './times.js'
import { rewriteUuid, UUID_CONVERSION } from './uuids.js'
import { foldVector } from './vector-constants.js'

type Rule = (statement: Statement, call: Expression, position: Position) => void

/** The limit before SQLite 3.48. */
export const ARGUMENTS_MAX = 127

/** Rewrites or refuses a call that rqlited's SQLite lacks, or computes differently. @throws DbClusterError `SQL_FORBIDDEN` */
export const rewriteCall: Rule = (statement, call, position) => {
  if (call.operands.length > ARGUMENTS_MAX && statement.isBefore('3.48.0')) {
    const what = `a function with more than ${ARGUMENTS_MAX} arguments`
    throw statement.refusal(call.from, what, 'split the call into several', '3.48')
  }
  if (call.kind === 'call' && call.name === INDEX_FUNCTION)
    return statement.replace(call, storedKey(vectorIndexOf(statement.tree, call.node, statement.schema)))
  // The search needs the schema, so `withVectorSearch` has replaced it wherever it can run.
  if (call.kind === 'table' && call.name === 'vector_top_k') {
    const instead =
      'search with a SELECT by itself or in an open transaction. In a view, use ORDER BY vector_distance_cos()'
    throw statement.refusal(call.from, 'vector_top_k()', instead)
  }
  const missing = missingFunction(statement.engine, call.name)
  if (missing === undefined) {
    const isOwn = call.kind === 'call' || call.name.startsWith('json')
    for (const [names, rule] of FUNCTION_RULES) if (isOwn && names.test(call.name)) rule(statement, call, position)
    return
  }
  // In the FROM clause, log(…) searches a full-text table of that name.
  if (call.kind === 'table' && !call.name.startsWith('jsonb_')) return
  if (foldVector(statement, call)) return
  const template = withoutMathFunction(statement, call)
  // The rewrite of mod() has limits that its value has not. The others serve all arguments with one text.
  if ((template === undefined || call.name === 'mod') && foldConstant(statement, call)) return
  if (template !== undefined) statement.replace(call, template)
  // Reads can use such a view. A write that uses it fails when SQLite compiles it.
  else if (position.kind !== 'view')
    throw statement.refusal(call.from, `${call.name}()`, missing.instead, missing.since)
}

/** `if()`, and `iif()` with other than three arguments. */
const conditional: Rule = (statement, call) => {
  const { name, operands } = call
  if (!statement.isBefore('3.49.0') || operands.length < 2 || (name === 'iif' && operands.length === 3)) return
  const keywordOf = (at: number): string => (at % 2 === 1 ? 'THEN' : at === operands.length - 1 ? 'ELSE' : 'WHEN')
  statement.replace(call, sql`(CASE ${operands.flatMap((operand, at) => sql`${keywordOf(at)}${operand}`)} END)`)
}

/** An older `concat_ws()` leaves empty texts out; that of SQLite 3.50.4 only the first ones. As bytes, a text with U+0000 stays whole. */
const concatenation: Rule = (statement, call) => {
  const [separator, ...values] = call.operands
  if (!statement.isBefore('3.53.0') || separator === undefined || values.length === 0) return
  const all = sql`CAST(concat(${joined(values.map((value) => sql`${separator}||${value}`))}) AS BLOB)`
  statement.replace(call, sql`(iif(${separator} ISNULL,NULL,concat(substr(${all},octet_length(${separator})+1))))`)
}

/** Before SQLite 3.50, a row without a label makes the result of `json_group_object()` malformed. */
const groupObject: Rule = (statement, call) => {
  const { tree } = statement
  const [label] = call.operands
  if (!statement.isBefore('3.50.0') || label === undefined || statement.isRandom(label)) return
  const close = tree.close(call.from + 1)
  const [condition] = operandsOf(child(call.node, 'filter'))
  if (condition === undefined)
    statement.replace({ from: close, end: close + 1 }, sql`) FILTER (WHERE ${label} NOTNULL)`)
  else statement.replace(condition, sql`(${condition} AND ${label} NOTNULL)`)
}

const isBeyondIndex = (value: SqlArgument): boolean =>
  Math.abs(Number(typeof value === 'object' && value !== null && '$real' in value ? value.$real : value)) > INDEX_MAX

const isPosition = (tree: Tree, at: number): boolean => /^(?:instr|length)$/.test(tree.calledAt(at))

/** An older SQLite cuts the numbers of `substr()` and `round()` to 32 bits. */
const smallNumbers: Rule = (statement, call) => {
  if (!statement.isBefore('3.50.4')) return
  for (const number of call.operands.slice(1)) {
    const mayBeLarge = statement.isKnown(number)
      ? statement.value(number, isBeyondIndex) !== undefined
      : statement.count(number, isPosition) === 0
    const limit = String(INDEX_MAX)
    if (mayBeLarge) statement.replace(number, sql`(max(-${limit},min(CAST(${number} AS INTEGER),${limit})))`)
  }
}

/** With an empty pattern, `replace()` of an older SQLite gives a number or a blob back as it is, and not as a text. */
const replacement: Rule = (statement, { operands: [text, pattern] }) => {
  if (!statement.isBefore('3.50.4') || text === undefined || pattern === undefined) return
  if (!statement.isKnown(pattern) || statement.text(pattern, /^$/) !== undefined)
    statement.replace(text, sql`(${text}||'')`)
}

const SPECIFIER = /%([-+ 0#!,]{0,9})(\*|\d{0,10})(?:\.(\*|\d{0,10}))?l{0,2}(.)/gs

/** `%.0f` of an older SQLite makes 2 of 2.5, and the flag `#` has new meanings. */
const formatted: Rule = (statement, { operands: [format, ...values] }) => {
  const text = format && statement.text(format, /#|\.0?f/)
  if (format === undefined || text === undefined || !statement.isBefore('3.51.0')) return
  let next = 0
  for (const [, flags = '', width, precision, conversion = ''] of text.matchAll(SPECIFIER)) {
    if (flags.includes('#') && 'fqQ'.includes(conversion)) {
      throw statement.refusal(format.from, `%#${conversion} in a format`, 'leave the flag # out', '3.51')
    }
    next += [width, precision].filter((part) => part === '*').length
    const value = '%n'.includes(conversion) ? undefined : values[next++]
    const isWhole = conversion === 'f' && Number(precision) === 0 && statement.isBefore('3.50.4')
    if (isWhole && value !== undefined && !statement.isRandom(value)) {
      statement.replace(value, sql`(iif(abs(round(${value})*2-${value}*2)=1,round(${value}),${value}))`)
    }
  }
}

const paths: Rule = (statement, { name, operands }) => {
  const hasValues = /_(?:set|insert|replace)$/.test(name)
  for (const [at, path] of operands.entries()) {
    if (hasValues ? at % 2 === 1 : at > 0) refuseEscapedQuote(statement, path)
  }
}

/** The rules for functions, by their names in lower case. */
export const FUNCTION_RULES: readonly (readonly [names: RegExp, rule: Rule])[] = [
  [TIME_FUNCTION, rewriteTime],
  [UUID_CONVERSION, rewriteUuid],
  [/^(?:like|glob)$/, rewriteLike],
  [/^i?if$/, conditional],
  [/^concat_ws$/, concatenation],
  [/^jsonb?_group_object$/, groupObject],
  [/^(?:substr|substring|round)$/, smallNumbers],
  [/^replace$/, replacement],
  [/^(?:printf|format)$/, formatted],
  [/^jsonb?_(?:array_length|each|extract|insert|remove|replace|set|tree|type)$/, paths],
]

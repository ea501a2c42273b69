import { isWhole, isWholeReal, LIMITS, type SqlArgument } from '@dbcluster/protocol'
import { quoteString } from '../identifier.js'
import { significantTokens } from '../lexer.js'
import { numberParameters } from '../parameters.js'
import type { StatementPlan } from '../plan.js'
import { applyEdits, around, type Edit } from '../syntax/edits.js'
import { child, type Node, operandsOf, unwrapped } from '../syntax/node.js'
import { tryParse } from '../syntax/parse.js'
import type { Span } from '../syntax/source.js'
import type { Tree } from '../syntax/tree.js'

/*
 * A TEXT column turns a REAL into a text, when it stores one and when it is compared with one. rqlited writes 15 digits, and the SQLite of
 * reads up to 17. So a read also looks for the text that a write of the same argument has stored.
 */

/** A read with its arguments, by the number of the parameter less one. */
export interface BoundRead {
  readonly plan: StatementPlan
  readonly values: readonly SqlArgument[]
  /** Whether a result column that is named by its text may have another name now. @default false */
  readonly renamesColumns?: boolean
}

/** A test of a column for equality with some parameters. */
interface Lookup extends Span {
  readonly column: string
  readonly isNegated: boolean
  readonly parameters: readonly number[]
}

interface Lookups {
  readonly all: readonly Lookup[]
  readonly renamesColumns: boolean
}

/** They live as long as the planner keeps the text. */
const LOOKUPS = new WeakMap<StatementPlan, Lookups>()

/** Makes `=`, `IS`, `IN` and their negations find a REAL argument in a TEXT column. The same object if the read has no such test. */
export const withRealLookups = (read: BoundRead): BoundRead => {
  const { plan, values } = read
  if (!values.some(mayHaveOtherText)) return read
  const { all, renamesColumns } = LOOKUPS.get(plan) ?? lookupsOf(plan)
  const extended = [...values]
  // As arguments, the texts leave the statement the same for all values.
  const sqlOf = (text: string): string =>
    extended.length < LIMITS.parameters ? `?${extended.push(text)}` : quoteString(text)
  const edits = all.flatMap(({ column, isNegated, parameters, ...span }): readonly Edit[] => {
    const reals = parameters.map((number) => values[number - 1] ?? null).filter(mayHaveOtherText)
    if (reals.length === 0) return []
    const texts = reals.map(numberOf).flatMap(withRoundedUp).map(writtenText).map(sqlOf)
    // A text is greater than each number, unless its column turns that number into a text too: here into 'Inf'.
    const found = `${column} IN(${texts})AND typeof(${column})='text'AND ${column}<9e999`
    return around(span, '(', ` ${isNegated ? 'AND NOT' : 'OR'}(${found}))`)
  })
  if (edits.length === 0) return read
  const numbered = plan.parameters.uses.map(({ start, end, parameter }) => ({ start, end, text: `?${parameter} ` }))
  const sql = applyEdits(plan.sql, [...edits, ...numbered])
  const parameters = numberParameters(sql, significantTokens(sql), LIMITS.parameters)
  return { plan: { ...plan, sql, parameters }, values: extended, renamesColumns }
}

const numberOf = (value: SqlArgument): number => (isWholeReal(value) ? value.$real : Number(value))

/** All versions write a whole REAL of up to 15 digits alike. */
const mayHaveOtherText = (value: SqlArgument): boolean =>
  typeof value === 'number'
    ? Number.isFinite(value) && value !== 0 && !isWhole(value)
    : isWholeReal(value) && Math.abs(value.$real) >= 1e15

/** rqlited's last digit is inexact just below the middle between two texts, as for 98.58825367410995. The second REAL has the upper text. */
const withRoundedUp = (real: number): readonly number[] =>
  /(?:499\d|5000)e/.test(real.toExponential(18)) ? [real, real * (1 + 2 ** -50)].filter(Number.isFinite) : [real]

/** A REAL as rqlited's SQLite writes it, with the format `%!.15g`. */
export const writtenText = (real: number): string => {
  const [digits = '', exponent = ''] = real.toExponential(14).split('e')
  const power = Number(exponent)
  const short = (text: string): string => (text.includes('.') ? text.replace(/(?<=\.\d+?)0+$/, '') : `${text}.0`)
  if (power >= -4 && power < 15) return short(real.toPrecision(15))
  return `${short(digits)}e${exponent[0]}${exponent.slice(1).padStart(2, '0')}`
}

const lookupsOf = (plan: StatementPlan): Lookups => {
  const tree = tryParse(plan.sql)
  const numbers = new Map(plan.parameters.uses.map(({ start, parameter }) => [start, parameter]))
  const lookups = {
    all: tree?.all('operation').flatMap((operation) => lookupOf(tree, operation, numbers) ?? []) ?? [],
    renamesColumns: tree !== undefined && namesColumnByParameter(tree),
  }
  LOOKUPS.set(plan, lookups)
  return lookups
}

/** Whether a result column without an alias has a placeholder. */
const namesColumnByParameter = ({ nodes }: Tree): boolean => {
  let end = 0
  return nodes.some((node) => {
    if (node.kind === 'result' && child(node, 'alias') === undefined) end = Math.max(end, node.end)
    return node.kind === 'parameter' && node.from < end
  })
}

/** @param numbers those of the parameters, by the offset of each placeholder */
const lookupOf = (tree: Tree, operation: Node, numbers: ReadonlyMap<number, number>): Lookup | undefined => {
  const operator = tree.operatorOf(operation)
  const [first] = operation.children
  if (first === undefined || !/^(?:==?|<>|!=|IS|(?:NOT )?IN)$/.test(operator)) return undefined
  const isIn = operator.endsWith('IN')
  const operands = (isIn ? [first, ...operandsOf(child(operation, 'list'))] : operandsOf(operation)).map(unwrapped)
  const column = (isIn ? operands.slice(0, 1) : operands).find(({ kind }) => kind === 'column')
  const parameters = operands.flatMap((one) =>
    one.kind === 'parameter' ? (numbers.get(tree.span(one).start) ?? []) : [],
  )
  if (column === undefined || parameters.length === 0) return undefined
  const words = [1, 2].map((offset) => tree.keyword(first.end + offset))
  const isNegated =
    operator === 'IS' ? words.includes('NOT') !== words.includes('DISTINCT') : /^(?:<>|!=|NOT IN)$/.test(operator)
  return { ...tree.span(operation), column: tree.slice(column), isNegated, parameters }
}

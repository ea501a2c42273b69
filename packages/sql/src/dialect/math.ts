import { sql, type Template } from '../syntax/rewrites.js'
import { failure } from './errors.js'
import type { Expression } from './expressions.js'
import type { Statement } from './statement.js'

/** The math functions give NULL for a blob, and for a text that is not a number. The CAST lends the comparison its affinity. */
const isNoNumber = (x: Expression): Template => sql`${x}<>CAST(${x} AS NUMERIC)`

/** An integer stays one. `*1` makes a number of a text, and keeps -0. */
const rounding =
  (ofFraction: (x: Expression) => Template) =>
  (x: Expression): Template =>
    sql`(CASE WHEN ${isNoNumber(x)} THEN NULL WHEN ${x}=CAST(${x} AS INTEGER) THEN ${x}*1 ELSE ${ofFraction(x)} END)`

const ceiling = rounding((x) => sql`(-round(${x})-(round(${x})<${x}*1))*-1`)

const times =
  (factor: string) =>
  (x: Expression): Template =>
    sql`(iif(${isNoNumber(x)},NULL,${x}*${factor}))`

/** 2^63 */
const INTEGER_END = '9223372036854775808.0'
/** 2^26. A product of two numbers with 26 bits each is exact. */
const QUOTIENT_END = '67108864'

/**
 * C's fmod. With a whole divisor, the operator % gives the whole part. Otherwise the divisor is split into its upper and lower bits
 * (Veltkamp), so that each product with the quotient is exact. The division may round the quotient up, and then it is one less.
 */
const remainder = (x: Expression, y: Expression, isWhole: boolean): Template => {
  const [a, b] = [sql`abs(${x}*1.0)`, sql`abs(${y}*1.0)`]
  const upper = sql`(${b}*134217729-(${b}*134217729-${b}))`
  const quotient = sql`CAST(${a}/${b} AS INTEGER)`
  const rest = sql`(${a}-${quotient}*${upper}-${quotient}*(${b}-${upper}))`
  const whole = sql`WHEN ${b}=round(${b}) AND ${a}<${INTEGER_END} THEN (${a}%${b}+(${a}-CAST(${a} AS INTEGER)))*sign(${x})`
  const split = sql`WHEN ${a}/${b}<${QUOTIENT_END} AND ${b} BETWEEN 1e-280 AND 1e290 THEN (${rest}+(${rest}<0)*${b})*sign(${x})`
  const refused = failure('mod() with a quotient beyond 2^26 and a fractional divisor, or of a number beyond 2^63')
  const isNull = sql`ifnull(${isNoNumber(x)} OR ${isNoNumber(y)} OR ${b}=0 OR ${a}=9e999,1)`
  return sql`(CASE WHEN ${isNull} THEN NULL WHEN ${a}<${b} THEN ${x}*1.0 ${whole} ${isWhole ? '' : split} ELSE ${refused} END)`
}

const OF_ONE: ReadonlyMap<string, (x: Expression) => Template> = new Map([
  ['floor', rounding((x) => sql`round(${x})-(round(${x})>${x}*1)`)],
  ['ceil', ceiling],
  ['ceiling', ceiling],
  ['trunc', rounding((x) => sql`(round(abs(${x}))-(round(abs(${x}))>abs(${x})))*sign(${x})`)],
  ['degrees', times((180 / Math.PI).toExponential(18))],
  ['radians', times((Math.PI / 180).toExponential(18))],
])

/** An expression with exactly the value and the type of a call of a math function; undefined if there is none. */
export const withoutMathFunction = ({ tree }: Statement, { name, operands }: Expression): Template | undefined => {
  const [x, y, third] = operands
  if (x === undefined || third !== undefined) return undefined
  if (y === undefined) return OF_ONE.get(name)?.(x)
  return name === 'mod' ? remainder(x, y, y.kind === 'literal' && /^\d+$/.test(tree.text(y.at))) : undefined
}

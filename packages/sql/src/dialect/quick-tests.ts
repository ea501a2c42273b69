import { tokenAt } from '../lexer.js'
import type { StatementPlan } from '../plan.js'
import { ARGUMENTS_MAX, FUNCTION_RULES } from './functions.js'
import { OPTIONAL_FUNCTIONS } from './missing-functions.js'

/* Tests of a text that need no tokens. They also match within strings and comments, which costs only time. */

/** A call of one of these functions. Its name may be quoted, and a comment may follow. */
const callsOf = (names: readonly RegExp[]): string =>
  String.raw`\b(?:${names.map(({ source }) => source.slice(1, -1)).join('|')})["\x60\]]?\s*[(/-]`

const OPTIONAL = `${callsOf(OPTIONAL_FUNCTIONS.map(({ names }) => names))}|regexp`
const NUMBERS = String.raw`\b\d[\da-fx.]{0,40}_|\.\d{3}|[\d.]e[-+]?\d{1,3}\b`
const TRUTH_TEST = String.raw`\bis\b[\w\s(]{0,41}(?:(?:true|false)\b|/\*|--)`

/** Matches a text to which some rule may apply. */
export const MAY_DIFFER = new RegExp(
  `${OPTIONAL}|${callsOf(FUNCTION_RULES.map(([names]) => names))}|${NUMBERS}|${TRUTH_TEST}|like|glob|->`,
  'i',
)

/** Matches a text that may call a function which some engine lacks. */
export const MAY_LACK = new RegExp(OPTIONAL, 'i')

/** Whether any rule could apply to a read or a write. */
export const mayDiffer = ({ kind, explain, sql }: StatementPlan): boolean =>
  kind !== 'pragma-read' && !explain && (MAY_DIFFER.test(sql) || shapeOf(sql).items > ARGUMENTS_MAX)

const ENDS_WITH_IN = / in ?$/i

/** How deep the parentheses of a text are nested, and how many items the longest list in parentheses has, other than that of an IN. */
export const shapeOf = (sql: string): { readonly depth: number; readonly items: number } => {
  const outer: number[] = []
  let [depth, items, current, codeFrom] = [0, 0, 1, 0]
  for (let at = 0; at < sql.length; at++) {
    const char = sql[at]
    if (char === "'" || char === '"' || char === '`' || char === '[' || char === '/' || char === '-') {
      codeFrom = tokenAt(sql, at).end
      at = codeFrom - 1
    } else if (char === '(') {
      depth = Math.max(depth, outer.push(current))
      current = ENDS_WITH_IN.test(sql.slice(Math.max(codeFrom, at - 4), at)) ? Number.NEGATIVE_INFINITY : 1
    } else if (char === ')') current = outer.pop() ?? 1
    else if (char === ',' && outer.length > 0) items = Math.max(items, ++current)
  }
  return { depth, items }
}

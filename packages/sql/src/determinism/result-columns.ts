import type { TokenRange } from '../split.js'
import { type Core, type Outline, outlineOf } from './queries.js'
import { type Source, splitAtCommas } from './source.js'

/**
 * The result columns that SQLite names by their text: those without an alias, in RETURNING and in SELECTs whose names can be seen.
 * A rewrite that changes one must give it that name as an alias.
 */
export const resultColumnsOf = (
  source: Source,
  isInsert: boolean,
  { cores }: Outline = outlineOf(source),
): readonly TokenRange[] =>
  cores
    .filter(({ kind, query: { role } }) => kind === 'returning' || role === 'table' || (role !== 'value' && !isInsert))
    .flatMap((core) => resultsOf(source, core))
    .filter((column) => aliasOf(source, column) === undefined)

/** The columns of a SELECT or of RETURNING, with their aliases. */
export const resultsOf = (source: Source, { kind, clauses }: Core): readonly TokenRange[] => {
  const results = kind === 'values' ? undefined : clauses.get('results')
  return results === undefined || results.from >= results.end ? [] : splitAtCommas(source, results)
}

/** Words that end an expression, although they look like an alias without AS. */
const ENDS_OPERATION: ReadonlySet<string> = new Set(['END', 'NULL', 'ISNULL', 'NOTNULL'])

/** Words that an operand follows. */
const BEFORE_OPERAND: ReadonlySet<string> = new Set([
  ...'AND OR NOT IS IN LIKE GLOB REGEXP MATCH BETWEEN COLLATE ESCAPE DISTINCT FROM CASE WHEN THEN ELSE OVER'.split(' '),
  ...'SELECT ALL WHERE BY HAVING ON RETURNING LIMIT OFFSET'.split(' '),
])

/** Whether an operand may follow this token. */
export const precedesOperand = (source: Source, at: number): boolean =>
  ['operator', 'comma', 'lparen'].includes(source.type(at) ?? '') || BEFORE_OPERAND.has(source.keyword(at))

/** The token of a result column's alias (https://sqlite.org/syntax/result-column.html). */
export const aliasOf = (source: Source, { from, end }: TokenRange): number | undefined => {
  const last = end - 1
  const isName = ['word', 'quoted', 'string'].includes(source.type(last) ?? '')
  if (last <= from || !isName || ENDS_OPERATION.has(source.keyword(last))) return undefined
  return source.type(last - 1) === 'dot' || precedesOperand(source, last - 1) ? undefined : last
}

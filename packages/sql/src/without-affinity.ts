import type { Edit } from './determinism/edits.js'
import { verbOf } from './determinism/insert-shape.js'
import { type Source, sourceOf, splitAtCommas } from './determinism/source.js'
import type { TokenRange } from './split.js'

/*
 * SQLite gives each column of a subquery one affinity, that of the first SELECT of a compound
 * (https://sqlite.org/datatype3.html#column_affinity_for_compound_views). If it is REAL, all integers in the column become reals.
 * A statement that stands by itself has no such step. So a query that we put into a subquery gets a first SELECT without rows,
 * whose columns have the affinity BLOB, which changes nothing.
 */

const OPERATORS: readonly string[] = ['UNION', 'INTERSECT', 'EXCEPT']
/** With these words, a column can get its values from several sources. */
const MIXES: readonly string[] = [...OPERATORS, 'VALUES', 'FULL']
/** Without these words, no expression has an affinity. */
const GIVES_AFFINITY: readonly string[] = ['FROM', 'CAST']

const emptySelect = (columnCount: number): string =>
  `SELECT ${Array.from({ length: columnCount }, () => 'CAST(NULL AS BLOB)').join(',')} WHERE 0 UNION ALL `

const EMPTY_SELECT = /^SELECT (?:CAST\(NULL AS BLOB\),?)+ WHERE 0 UNION ALL /

/** The insertions that let the query in a range give the same values as a subquery as by itself. Most queries need none. */
export const withoutAffinity = (source: Source, range: TokenRange, columnCount: number): readonly Edit[] => {
  const words = new Set(source.tokens.slice(range.from, range.end).map((_, at) => source.keyword(range.from + at)))
  if (!MIXES.some((word) => words.has(word)) || !GIVES_AFFINITY.some((word) => words.has(word))) return []
  const body = { from: verbOf(source, range), end: range.end }
  if (!takesFirstSelect(source, body)) return []
  return [insertion(source.tokens[body.from]?.start ?? 0, emptySelect(columnCount)), ...plainValues(source, body)]
}

/**
 * For a simple SELECT with ORDER BY, which takes no other SELECT before it: a unary plus takes the affinity from each result column
 * that is a compound subquery. A column keeps it if its alias stands elsewhere, because a comparison with it could change.
 */
export const plainSubqueries = (source: Source, range: TokenRange): readonly Edit[] => {
  const words = outerWords(source, range)
  const [order, select] = [words.get('ORDER'), words.get('SELECT')]
  if (order === undefined || select === undefined || [...OPERATORS, 'UNION ALL'].some((word) => words.has(word)))
    return []
  const first = ['DISTINCT', 'ALL'].includes(source.keyword(select + 1)) ? select + 2 : select + 1
  const listEnd = Math.min(words.get('FROM') ?? order, words.get('WHERE') ?? order)
  const some = (from: number, end: number, test: (at: number) => boolean): boolean =>
    source.tokens.slice(from, end).some((_, at) => test(from + at))
  let laterNames: ReadonlySet<string> | undefined
  return splitAtCommas(source, { from: first, end: listEnd }).flatMap(({ from, end }) => {
    const close = source.type(from) === 'lparen' ? source.close(from) : from
    if (!some(from, close, (at) => MIXES.includes(source.keyword(at)))) return []
    const hasAlias = end - close === 2 || (end - close === 3 && source.keyword(close + 1) === 'AS')
    laterNames ??= new Set(source.tokens.slice(listEnd, order).map((_, at) => source.name(listEnd + at)))
    const isAlone = end - close === 1 || (hasAlias && !laterNames.has(source.name(end - 1)))
    return isAlone ? [insertion(source.tokens[from]?.start ?? 0, '+')] : []
  })
}

/** A query without the SELECT that {@link withoutAffinity} has put first. */
export const withoutEmptySelect = (query: string): string => {
  const source = sourceOf(query)
  const start = source.tokens[verbOf(source, { from: 0, end: source.tokens.length })]?.start ?? 0
  return query.slice(0, start) + query.slice(start).replace(EMPTY_SELECT, '')
}

/** The token of each keyword outside of parentheses, by keyword. A later one wins. */
const outerWords = (source: Source, { from, end }: TokenRange): ReadonlyMap<string, number> => {
  const words = new Map<string, number>()
  for (let at = from; at < end; at = source.type(at) === 'lparen' ? source.close(at) + 1 : at + 1) {
    const word = source.keyword(at)
    words.set(word === 'UNION' && source.keyword(at + 1) === 'ALL' ? 'UNION ALL' : word, at)
  }
  return words
}

/** Whether the ORDER BY of a query, if it has one, means the same with another SELECT before the first. */
const takesFirstSelect = (source: Source, body: TokenRange): boolean => {
  const words = outerWords(source, body)
  const order = words.get('ORDER')
  if (order === undefined) return true
  // A compound can be ordered only by its result columns, a simple SELECT by anything.
  if (!OPERATORS.some((word) => words.has(word))) return words.has('UNION ALL')
  // With COLLATE, SQLite itself makes a subquery of such a compound, and looks for the names in its first SELECT.
  return !source.tokens.slice(order, body.end).some((_, at) => source.keyword(order + at) === 'COLLATE')
}

/** Behind UNION ALL, SQLite makes a subquery of the rows of VALUES. A unary plus takes the affinity from a value. */
const plainValues = (source: Source, body: TokenRange): readonly Edit[] => {
  const edits: Edit[] = []
  let open = source.keyword(body.from) === 'VALUES' ? body.from + 1 : body.end
  while (open < body.end && source.type(open) === 'lparen') {
    const close = source.close(open)
    for (const { from, end } of splitAtCommas(source, { from: open + 1, end: close })) {
      if (source.type(from) !== 'lparen' && source.keyword(from) !== 'CAST') continue
      edits.push(insertion(source.tokens[from]?.start ?? 0, '+('), insertion(source.tokens[end - 1]?.end ?? 0, ')'))
    }
    open = source.type(close + 1) === 'comma' ? close + 2 : body.end
  }
  return edits
}

const insertion = (at: number, text: string): Edit => ({ start: at, end: at, text })

import { type Source, splitAtCommas } from '../determinism/source.js'
import { columnsOf } from '../determinism/table-definition.js'
import type { StatementPlan } from '../plan.js'
import type { TokenRange } from '../split.js'

/**
 * A part of a statement that has expressions.
 * - `column`: a CHECK or a generated column
 * - `index`: SQLite uses an index only for a query that has the same expression, so as little as possible is rewritten there
 * - `unique`: a unique index
 * - `target`: the conflict target of an upsert, which must be equal to such an index
 */
export interface Place extends TokenRange {
  readonly kind: 'statement' | 'view' | 'column' | 'index' | 'unique' | 'target'
  /** The declared type of a generated column. */
  readonly type?: string
  /** The table of a conflict target, in lower case. */
  readonly table?: string
}

/** Whether an index has to stay usable for the expressions of a place. */
export const isIndexed = ({ kind }: Place): boolean => kind === 'index' || kind === 'unique'

/** The parts of a statement that have expressions. Elsewhere, words such as `like` and `log(…)` are names. */
export const placesOf = (source: Source, { kind, verb }: StatementPlan): readonly Place[] => {
  const end = source.tokens.length
  const after = (keyword: string): number => source.tokens.findIndex((_, at) => source.keyword(at) === keyword) + 1
  if (kind !== 'ddl') return aroundConflictTargets(source, 0)
  switch (verb) {
    case 'CREATE TRIGGER':
      return aroundConflictTargets(source, after('ON') + 1)
    case 'CREATE VIEW':
      return [{ kind: 'view', from: after('AS'), end }]
    case 'CREATE INDEX':
      return [{ kind: source.keyword(1) === 'UNIQUE' ? 'unique' : 'index', from: after('ON') + 1, end }]
    case 'CREATE TABLE':
    case 'ALTER TABLE':
      if (verb === 'CREATE TABLE' && columnsOf(source) === undefined)
        return [{ kind: 'statement', from: after('AS'), end }]
      return definitionsOf(source).flatMap((definition) => placesOfColumn(source, definition))
    default:
      return []
  }
}

/** The columns and constraints of CREATE TABLE, or the column that ALTER TABLE adds. */
export const definitionsOf = (source: Source): readonly TokenRange[] => {
  const open = columnsOf(source)
  if (open !== undefined) return splitAtCommas(source, { from: open + 1, end: source.close(open) })
  const action = alterActionAt(source)
  if (source.keyword(0) !== 'ALTER' || source.keyword(action) !== 'ADD') return []
  return [{ from: action + (source.keyword(action + 1) === 'COLUMN' ? 2 : 1), end: source.tokens.length }]
}

/** The token behind the name of the table in ALTER TABLE. */
export const alterActionAt = (source: Source): number => (source.type(3) === 'dot' ? 5 : 3)

const NO_TYPE = /^(?:constraint|primary|not|null|unique|check|default|collate|references|generated|as)$/

/** The first word of a column's type, in lower case. */
export const typeOf = (source: Source, { from, end }: TokenRange): string =>
  from + 1 >= end || NO_TYPE.test(source.name(from + 1)) ? '' : source.name(from + 1)

/** The first word of the type of each column that a statement defines; both in lower case. */
export const definedTypes = (source: Source): ReadonlyMap<string, string> =>
  new Map(definitionsOf(source).map((definition) => [source.name(definition.from), typeOf(source, definition)]))

const placesOfColumn = (source: Source, definition: TokenRange): readonly Place[] => {
  const places: Place[] = []
  for (let at = definition.from; at < definition.end; at++) {
    if (source.type(at) !== 'lparen') continue
    const keyword = source.keyword(at - 1)
    const range = { from: at + 1, end: Math.min(definition.end, source.close(at)) }
    if (keyword === 'DEFAULT') places.push({ kind: 'statement', ...range })
    if (keyword === 'CHECK') places.push({ kind: 'column', ...range })
    if (keyword === 'AS') places.push({ kind: 'column', type: typeOf(source, definition), ...range })
    at = range.end
  }
  return places
}

const aroundConflictTargets = (source: Source, start: number): readonly Place[] => {
  const places: Place[] = []
  const count = source.tokens.length
  let from = start
  let table = ''
  for (let at = start; at < count; at++) {
    if (source.keyword(at) === 'INTO') table = source.name(at + 1)
    if (source.type(at + 2) !== 'lparen' || source.keyword(at) !== 'ON' || source.keyword(at + 1) !== 'CONFLICT')
      continue
    let end = source.close(at + 2)
    while (end < count && source.keyword(end) !== 'DO') end++
    places.push({ kind: 'statement', from, end: at }, { kind: 'target', table, from: at + 2, end })
    from = at = end
  }
  return [...places, { kind: 'statement', from, end: count }]
}

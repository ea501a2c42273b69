import { nameOf } from '../identifier.js'
import { tokenize } from '../lexer.js'
import { Source } from '../syntax/source.js'
import { withoutEmptySelect } from '../without-affinity.js'
import { clockAt, mentionsClock, readClock } from './clock.js'
import { markerSql } from './marker.js'
import { meansNowSql } from './now.js'

/*
 * What stands around expressions that may turn out to differ by replica: it looks at their value when they run. Triggers and
 * views are stored with their guards. Their owners see them without: `withoutGuards` takes away exactly what is written here.
 */

/**
 * Gives `now` instead of a time value that turns out to mean now.
 * @param again the expression once more; without parameters it is the same text
 */
export const guardedTime = (expression: string, now: string, again: string = expression): string =>
  `CASE WHEN ${meansNowSql(`(${expression})`)}THEN ${now} ELSE ${again} END`

/** Fails where a computed rowid is the largest there is. It is evaluated once. */
export const guardedRowid = (expression: string): string => `(SELECT ${look('c')} FROM (SELECT (${expression}) AS c))`

/** The same for some of the columns of a SELECT. @param name for a common table; it occurs nowhere else */
export const guardedSelect = (select: string, isRowid: readonly boolean[], name: string): string => {
  const names = isRowid.map((_, at) => `c${at}`)
  const results = names.map((column, at) => (isRowid[at] === true ? look(column) : column))
  // Without WHERE, an ON CONFLICT behind it would be taken for a join's condition.
  return `WITH ${name}(${names.join(',')}) AS (${select}) SELECT ${results.join(',')} FROM ${name} WHERE true`
}

const ADDED_BEGIN = '/*dbcluster+*/'
const ADDED_END = /^\/\*dbcluster-(.*)\*\/$/s

/**
 * Marks a piece that the owner did not write. SQLite keeps comments, also when it renames what is between them.
 * @param replaced what the owner wrote instead. It must name no table and no column
 */
export const added = (text: string, replaced = ''): string =>
  `${ADDED_BEGIN}${text}/*dbcluster-${replaced.replace(/[\\/]/g, '\\$&')}*/`

const withoutAdded = (sql: string): string => {
  if (!sql.includes(ADDED_BEGIN)) return sql
  let restored = ''
  let from = 0
  let begin = 0
  let depth = 0
  for (const { start, end } of tokenize(sql)) {
    const text = sql.slice(start, end)
    if (text === ADDED_BEGIN && depth++ === 0) begin = start
    const replaced = depth === 0 ? undefined : ADDED_END.exec(text)?.[1]
    if (replaced === undefined || --depth > 0) continue
    restored += sql.slice(from, begin) + replaced.replace(/\\(.)/g, '$1')
    from = end
  }
  // A view that ends with an added alias has lost the last mark, as it would any comment at its end.
  return restored + sql.slice(from, depth > 0 && sql.startsWith(`${ADDED_BEGIN} AS "`, begin) ? begin : undefined)
}

/** The CAST lends its affinity to the comparison, so that a text of the number is found as well. */
const look = (column: string): string =>
  `CASE ${column} WHEN CAST(9223372036854775807 AS INTEGER) THEN ${markerSql('rowid')} ELSE ${column} END`

/** The text of a trigger or view as it was before it was guarded, also if tables or columns in it got other names since. */
export const withoutGuards = (stored: string): string => {
  const sql = withoutAdded(stored)
  if (!mentionsClock(sql) && !sql.includes(markerSql('time')) && !sql.includes(markerSql('rowid'))) return sql
  const source = new Source(sql)
  // Views without the clock have no marks around the aliases that were added.
  const isView = source.keyword(1) === 'VIEW' && !mentionsClock(sql)
  let restored = ''
  let from = 0
  /** Where the last expression without its guard ends in `restored`. */
  let lastEnd = 0
  for (const [at, { start }] of source.tokens.entries()) {
    if (start < from) continue
    const guarded = guardAt(source, at)
    if (guarded !== undefined) {
      restored += sql.slice(from, start) + withoutGuards(guarded.original)
      from = start + guarded.length
      lastEnd = restored.length
    } else if (isView && source.keyword(at) === 'AS' && source.type(at + 1) === 'quoted') {
      // A result column whose text changed keeps its name that way.
      const before = restored + sql.slice(from, source.tokens[at - 1]?.end)
      const alias = source.tokens[at + 1]
      const name = alias === undefined ? '' : nameOf(sql, alias)
      if (alias === undefined || !before.endsWith(name) || lastEnd <= before.length - name.length) continue
      restored = before
      from = alias.end
    }
  }
  return restored + sql.slice(from)
}

/** What was guarded, and how long it is with its guard. */
interface Guarded {
  readonly original: string
  readonly length: number
}

/** What a guard is written around, in a text that is looked through for it. */
const HOLE = '\0'
const LATE_TIMES = [markerSql('time'), readClock('trigger', 'now'), readClock('view', 'now')]
const GUARDS = [...LATE_TIMES.map((now) => (text: string) => guardedTime(text, now)), guardedRowid].map((guard) => {
  const head = guard(HOLE).split(HOLE, 1)[0] ?? ''
  return { guard, head, tokens: new Source(head).tokens.length }
})

const guardAt = (source: Source, at: number): Guarded | undefined => {
  const { sql } = source
  const start = source.tokens[at]?.start ?? 0
  for (const { guard, head, tokens } of GUARDS) {
    if (!sql.startsWith(head, start)) continue
    const original = within(source, at + tokens - 1)
    const whole = guard(original)
    if (sql.startsWith(whole, start)) return { original, length: whole.length }
  }
  return source.keyword(at) === 'WITH' ? guardedSelectAt(source, at) : clockAt(sql, start)
}

/** `WITH name(c0,…) AS (select) SELECT c0,CASE c1 …` */
const guardedSelectAt = (source: Source, at: number): Guarded | undefined => {
  const { sql } = source
  const start = source.tokens[at]?.start ?? 0
  const close = source.close(at + 2)
  const original = within(source, close + 2)
  const results = sql.slice(source.tokens[source.close(close + 2)]?.end)
  const names = within(source, at + 2).split(',')
  const isRowid = names.map((name) => results.includes(look(name)))
  const whole = guardedSelect(original, isRowid, source.text(at + 1))
  if (!isRowid.includes(true) || !sql.startsWith(whole, start)) return undefined
  return { original: withoutEmptySelect(original), length: whole.length }
}

/** What is between a parenthesis and its closing parenthesis. */
const within = (source: Source, open: number): string =>
  source.sql.slice(source.tokens[open]?.end, source.tokens[source.close(open)]?.start)

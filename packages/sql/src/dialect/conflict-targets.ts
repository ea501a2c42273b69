import { applyEdits, type Edit } from '../determinism/edits.js'
import type { KnownSchema } from '../determinism/known-schema.js'
import { type Source, sourceOf, splitAtCommas } from '../determinism/source.js'
import type { SchemaRow } from '../determinism/table-definition.js'
import { asciiLower } from '../identifier.js'
import type { StatementPlan } from '../plan.js'
import type { TokenRange } from '../split.js'
import { placesOf } from './places.js'
import { hasRewrites, withoutRewrites } from './stored-form.js'

/*
 * SQLite finds the index of an upsert by comparing expressions. The stored form of an index depends on the release and the rqlited
 * that created it. So a conflict target is compared with each index as its owner wrote it, and then takes the stored form.
 */

/** A list of terms in parentheses, and perhaps a WHERE behind it: the end of CREATE INDEX, or a conflict target. */
interface Target extends TokenRange {
  readonly source: Source
}

/** The text of an INSERT whose conflict targets name rewritten indexes by their stored form. */
export const withStoredTargets = (sql: string, plan: StatementPlan, schema: KnownSchema): string => {
  if (plan.insertsEachRow || !/conflict/i.test(sql)) return sql
  const indexes = uniqueIndexes(schema, asciiLower(plan.target ?? ''), true)
  if (indexes.length === 0) return sql
  const source = sourceOf(sql)
  const named = finder(indexes)
  const edits = placesOf(source, plan).flatMap((place): Edit[] => {
    const index = place.kind === 'target' ? named({ source, ...place }) : undefined
    if (index === undefined) return []
    const stored = targetOf(index.sql)
    const last = conditionOf(stored) === '' ? source.close(place.from) : place.end - 1
    const text = unqualified(stored).map(stored.source.text).join(' ')
    return [{ start: source.tokens[place.from]?.start ?? 0, end: source.tokens[last]?.end ?? 0, text: `${text} ` }]
  })
  return applyEdits(sql, edits)
}

/** Makes a test of whether a conflict target names an index of this table that is stored as it was written. */
export const namesPlainIndex = (schema: KnownSchema, table: string): ((target: Target) => boolean) => {
  const named = finder(uniqueIndexes(schema, table, false))
  return (target) => named(target) !== undefined
}

const uniqueIndexes = ({ definitions = [] }: KnownSchema, table: string, isRewritten: boolean): readonly SchemaRow[] =>
  definitions.filter(
    (one) =>
      one.type === 'index' &&
      hasRewrites(one.sql) === isRewritten &&
      asciiLower(one.table) === table &&
      isUnique(one.sql),
  )

const isUnique = (sql: string): boolean => /unique/i.test(sql) && sourceOf(sql).keyword(1) === 'UNIQUE'

/** An index without a condition serves a target with any. */
const finder = (indexes: readonly SchemaRow[]): ((target: Target) => SchemaRow | undefined) => {
  const byKey = new Map(
    indexes.map((index) => {
      const written = targetOf(withoutRewrites(index.sql))
      return [termsOf(written) + conditionOf(written), index]
    }),
  )
  return (target) => byKey.get(termsOf(target) + conditionOf(target)) ?? byKey.get(termsOf(target))
}

const targetOf = (index: string): Target => {
  const source = sourceOf(index)
  return { source, from: source.tokens.findIndex(({ type }) => type === 'lparen'), end: source.tokens.length }
}

/** SQLite takes the terms in any order, and without their collation and direction. */
const termsOf = ({ source, from }: Target): string =>
  splitAtCommas(source, { from: from + 1, end: source.close(from) })
    .map((term) => {
      const end = /^(?:ASC|DESC)$/.test(source.keyword(term.end - 1)) ? term.end - 1 : term.end
      return keyOf({ source, from: term.from, end: source.keyword(end - 2) === 'COLLATE' ? end - 2 : end })
    })
    .sort()
    .join('\n')

const conditionOf = ({ source, from, end }: Target): string => keyOf({ source, from: source.close(from) + 1, end })

const SPELLINGS: Readonly<Record<string, string>> = { '==': '=', '!=': '<>' }

/** The same for all spellings of an expression. */
const keyOf = (range: Target): string => {
  const { type, name, text } = range.source
  const tokens = unqualified(range).filter((at) => type(at) !== 'lparen' && type(at) !== 'rparen')
  return tokens.map((at) => ` ${name(at) || (SPELLINGS[text(at)] ?? text(at))}`).join('')
}

/** The tokens without the names of tables before columns. An INSERT may give its table an alias. */
const unqualified = ({ source, from, end }: Target): readonly number[] =>
  Array.from({ length: Math.max(0, end - from) }, (_, at) => from + at).filter(
    (at) => source.type(at) !== 'dot' && source.type(at + 1) !== 'dot',
  )

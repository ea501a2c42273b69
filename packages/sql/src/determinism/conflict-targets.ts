import { asciiLower } from '../identifier.js'
import type { StatementPlan } from '../plan.js'
import { applyEdits, type Edit } from '../syntax/edits.js'
import { child, childrenOf, type Node } from '../syntax/node.js'
import { parse, tryParse } from '../syntax/parse.js'
import { Source } from '../syntax/source.js'
import { hasRewrites, withoutRewrites } from '../syntax/stored-form.js'
import type { Tree } from '../syntax/tree.js'
import type { TokenRange } from '../token.js'
import type { KnownSchema } from './known-schema.js'
import type { SchemaRow } from './schema-row.js'

/*
 * SQLite requires an upsert's ON CONFLICT target to match an index. Once dbcluster has rewritten the index's expressions, the two differ.
 * So this file finds the index by its original text, and copies the stored, rewritten expressions into the target.
 * Rewriting the target afresh could give different text, because the index may date from another version of dbcluster or rqlited.
 */

/** The key of a CREATE INDEX, or the conflict target of an upsert. Both are a list of terms in parentheses with an optional WHERE clause. */
interface Target {
  readonly tree: Tree
  readonly key: Node
}

/** Rewrites ON CONFLICT targets to match the indexes that dbcluster has rewritten. SQLite requires the same expressions in target and index. */
export const withStoredTargets = (sql: string, plan: StatementPlan, schema: KnownSchema): string => {
  if (plan.insertsEachRow || !/conflict/i.test(sql)) return sql
  const indexes = uniqueIndexes(schema, asciiLower(plan.target ?? ''), true)
  if (indexes.length === 0) return sql
  const tree = parse(sql)
  const named = finder(indexes)
  const edits = tree.all('indexKey').flatMap((key): Edit[] => {
    const index = named({ tree, key })
    const stored = index && targetOf(index.sql)
    if (stored === undefined) return []
    const end = child(stored.key, 'where') === undefined ? (child(key, 'where')?.from ?? key.end) : key.end
    const text = unqualified(stored.tree, stored.key).map((at) => stored.tree.text(at))
    return [{ ...tree.span({ from: key.from, end }), text: `${text.join(' ')} ` }]
  })
  return applyEdits(sql, edits)
}

/** Returns a function that tests whether an ON CONFLICT target matches a unique index of `table`. Indexes rewritten by dbcluster are ignored. */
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

const isUnique = (sql: string): boolean => /unique/i.test(sql) && new Source(sql).keyword(1) === 'UNIQUE'

/** Returns a function that finds the index for an ON CONFLICT target. For a partial index, the WHERE clauses must match too. */
const finder = (indexes: readonly SchemaRow[]): ((target: Target) => SchemaRow | undefined) => {
  const byKey = new Map(
    indexes.flatMap((index) => {
      const written = targetOf(withoutRewrites(index.sql))
      return written === undefined ? [] : [[termsOf(written) + conditionOf(written), index] as const]
    }),
  )
  return (target) => byKey.get(termsOf(target) + conditionOf(target)) ?? byKey.get(termsOf(target))
}

const targetOf = (index: string): Target | undefined => {
  const tree = tryParse(index)
  const key = child(tree?.root, 'indexKey')
  return tree && key && { tree, key }
}

/** Returns the terms of an index or conflict target as a comparable string. Like SQLite, it ignores term order, collation and sort direction. */
const termsOf = ({ tree, key }: Target): string =>
  childrenOf(key, 'sortTerm')
    .map(({ from, children: [term] }) => {
      const end = term?.end ?? from
      return keyOf(tree, { from, end: tree.keyword(end - 2) === 'COLLATE' ? end - 2 : end })
    })
    .sort()
    .join('\n')

const conditionOf = ({ tree, key }: Target): string => keyOf(tree, child(key, 'where') ?? { from: 0, end: 0 })

const SPELLINGS: Readonly<Record<string, string>> = { '==': '=', '!=': '<>' }

/** Normalizes an expression for comparison, so that different spellings such as `t.a == 1` and `(a = 1)` give the same string. */
const keyOf = (source: Source, range: TokenRange): string =>
  unqualified(source, range)
    .filter((at) => source.type(at) !== 'lparen' && source.type(at) !== 'rparen')
    .map((at) => ` ${source.name(at) || (SPELLINGS[source.text(at)] ?? source.text(at))}`)
    .join('')

/** Returns the token positions in a range, skipping table qualifiers, so that `t.a` in an upsert compares equal to `a` in an index. */
const unqualified = (source: Source, { from, end }: TokenRange): readonly number[] =>
  Array.from({ length: end - from }, (_, at) => from + at).filter(
    (at) => source.type(at) !== 'dot' && source.type(at + 1) !== 'dot',
  )

import type { KnownSchema } from '@dbcluster/sql'
import { factsOf } from '@dbcluster/sql'

/** What the triggers and foreign keys of a schema add to its writes. Table names are in lower case. */
export interface Effects {
  readonly withTriggers: ReadonlySet<string>
  /** Tables that a foreign key refers to. */
  readonly parents: ReadonlySet<string>
  /** Tables that have a foreign key. */
  readonly children: ReadonlySet<string>
  /** Whether even a plain INSERT into one of `parents` may scan a child table. Deferred foreign keys and `ON CONFLICT REPLACE` can cause that. */
  readonly insertsSearch: boolean
  /** Whether some foreign key may be checked only when its transaction ends. */
  readonly hasDeferredKeys: boolean
  /** The tables that have generated columns. */
  readonly generating: ReadonlyMap<string, Generating>
}

/** What SQLite compiles for the generated columns of a table. */
export interface Generating {
  /** The most tokens for one use of such a column. */
  readonly expansion: number
  /** The length of the indexes, which may use them in each write, and two for each such column or unique key. */
  readonly chars: number
}

export const effectsOf = ({ definitions = [] }: KnownSchema): Effects => {
  const tables = definitions.filter(({ type }) => type === 'table')
  const children = tables.filter((row) => factsOf(row).keys.length > 0)
  return {
    withTriggers: new Set(definitions.flatMap(({ type, table }) => (type === 'trigger' ? [table.toLowerCase()] : []))),
    parents: new Set(children.flatMap((row) => factsOf(row).keys.map(({ parent }) => parent.toLowerCase()))),
    children: new Set(children.map(({ name }) => name.toLowerCase())),
    insertsSearch: tables.some(({ sql }) => /\b(?:deferred|replace)\b/i.test(sql)),
    hasDeferredKeys: tables.some(({ sql }) => /\binitially\b/i.test(sql) && /\bdeferred\b/i.test(sql)),
    generating: generatingOf(definitions),
  }
}

const generatingOf = (definitions: NonNullable<KnownSchema['definitions']>): Effects['generating'] => {
  const tables = new Map<string, Generating>()
  for (const row of definitions) {
    const sizes = factsOf(row).table?.generatedSizes
    if (sizes === undefined) continue
    const ownUses = sizes.size + row.sql.split(/\bunique\b/i).length
    tables.set(row.name.toLowerCase(), { expansion: Math.max(...sizes.values()), chars: 2 * ownUses })
  }
  for (const { type, table, sql } of tables.size === 0 ? [] : definitions) {
    const known = type === 'index' ? tables.get(table.toLowerCase()) : undefined
    if (known !== undefined) tables.set(table.toLowerCase(), { ...known, chars: known.chars + sql.length })
  }
  return tables
}

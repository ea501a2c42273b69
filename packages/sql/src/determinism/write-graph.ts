import { asciiLower } from '../identifier.js'
import { factsOf } from './known-schema.js'
import type { SchemaRow } from './schema-row.js'

/** For each table, other tables. Names are in lower case. */
type Edges = ReadonlyMap<string, ReadonlySet<string>>

/** How a write goes on through triggers and the actions of foreign keys, whatever their events are. */
export interface WriteGraph {
  /** The tables that a write to a table may write next. */
  readonly effects: Edges
  /** The same edges in the other direction. */
  readonly causes: Edges
}

/** Builds the graph of a schema, in linear time. */
export const writeGraphOf = (definitions: readonly SchemaRow[]): WriteGraph => {
  const [effects, causes] = [new Map<string, Set<string>>(), new Map<string, Set<string>>()]
  const add = (cause: string, effect: string): void => {
    effects.set(cause, (effects.get(cause) ?? new Set<string>()).add(effect))
    causes.set(effect, (causes.get(effect) ?? new Set<string>()).add(cause))
  }
  for (const row of definitions) {
    const { writes, keys } = factsOf(row)
    for (const written of writes) add(asciiLower(row.table), written)
    for (const { parent, hasAction } of keys) if (hasAction) add(parent, asciiLower(row.table))
  }
  return { effects, causes }
}

/** These tables, and all that the edges lead to. */
export const reachedFrom = (first: Iterable<string>, edges: Edges): ReadonlySet<string> => {
  const tables = new Set(first)
  for (const table of tables) for (const next of edges.get(table) ?? []) tables.add(next)
  return tables
}

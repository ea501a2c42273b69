import { isDbClusterError } from '@dbcluster/protocol'
import {
  Dialect,
  type Engine,
  knownSchemaOf,
  makeDeterministic,
  originalDefinition,
  planStatement,
} from '@dbcluster/sql'
import { firstValue, openDatabase } from '../open-database.js'
import type { SchemaObject } from './schema-objects.js'

/** Something that replicas cannot store, with advice. */
export interface Finding {
  /** As `trigger "touch" on "notes"`. */
  readonly where: string
  readonly message: string
  readonly hint?: string
}

/** The texts of a schema as replicas store them, in the order of the objects; and what they cannot store. */
export interface StoredSchema {
  readonly texts: readonly string[]
  readonly findings: readonly Finding[]
}

/** SQLite's own tables, which it makes when it needs them. */
const OWN_TABLE = /^sqlite_(?:sequence|stat\d)$/i

/**
 * Checks each definition as if its owner sent it now, and gives it the form that replicas store.
 * @param network its level, the newest if that is absent; and what its rqliteds can do
 */
export const storedSchema = (
  objects: readonly SchemaObject[],
  { level, engine }: { readonly level?: number | undefined; readonly engine: Engine },
): StoredSchema => {
  const originals = objects.map((object) => ({ ...object, sql: originalDefinition(object.sql) }))
  const schema = knownSchemaOf(originals)
  const dialect = dialectOf(engine)
  // A stored definition holds neither the time of its creation nor random values.
  const context = { nowMs: 0, randomBytes: (count: number) => new Uint8Array(count), schema, level }
  const findings: Finding[] = []
  const texts = originals.map((object) => {
    if (OWN_TABLE.test(object.name)) return object.sql
    try {
      const { plan } = dialect.rewrite({ plan: planStatement(object.sql) }, schema)
      return makeDeterministic(plan, undefined, context).sql
    } catch (error) {
      if (!isDbClusterError(error)) throw error
      const { message, hint } = error
      findings.push({ where: placeOf(object), message, ...(hint === undefined ? {} : { hint }) })
      return object.sql
    }
  })
  return { texts, findings }
}

/** Gives definitions the form that rqliteds with this engine need. */
export const dialectOf = (engine: Engine): Dialect => {
  const empty = openDatabase(':memory:')
  return new Dialect({ engine: () => engine, evaluate: (query) => firstValue(empty, query) })
}

const placeOf = ({ type, name, table }: SchemaObject): string =>
  type === 'table' || type === 'view' ? `${type} "${name}"` : `${type} "${name}" on "${table}"`

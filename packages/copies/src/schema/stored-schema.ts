import { isDbClusterError } from '@dbcluster/protocol'
import {
  type KnownSchema,
  knownSchemaOf,
  makeDeterministic,
  originalDefinition,
  planStatement,
  tokenize,
} from '@dbcluster/sql'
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
 * @param level of the network; the newest if it is absent
 */
export const storedSchema = (objects: readonly SchemaObject[], level?: number): StoredSchema => {
  const originals = objects.map((object) => ({ ...object, sql: originalDefinition(object.sql) }))
  const known = knownSchemaOf(originals)
  const findings: Finding[] = []
  const texts = originals.map((object) => {
    if (OWN_TABLE.test(object.name)) return object.sql
    try {
      return storedText(object, known, level)
    } catch (error) {
      if (!isDbClusterError(error)) throw error
      const { message, hint } = error
      findings.push({ where: placeOf(object), message, ...(hint === undefined ? {} : { hint }) })
      return object.sql
    }
  })
  return { texts, findings }
}

const storedText = ({ sql }: SchemaObject, schema: KnownSchema, level: number | undefined): string => {
  // A stored definition holds neither the time of its creation nor random values.
  const context = { nowMs: 0, randomBytes: (count: number) => new Uint8Array(count), schema, level }
  return withPlainNumbers(makeDeterministic(planStatement(sql), undefined, context).sql)
}

/** `1_000` as `1000`: one such default, and an rqlited with SQLite before 3.46 can no longer open the database. */
const withPlainNumbers = (sql: string): string =>
  tokenize(sql)
    .map(({ type, start, end }) => {
      const text = sql.slice(start, end)
      return type === 'number' ? text.replaceAll('_', '') : text
    })
    .join('')

const placeOf = ({ type, name, table }: SchemaObject): string =>
  type === 'table' || type === 'view' ? `${type} "${name}"` : `${type} "${name}" on "${table}"`

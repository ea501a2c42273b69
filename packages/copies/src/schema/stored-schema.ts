import { DbClusterError, isDbClusterError } from '@dbcluster/protocol'
import {
  createSqlPlanner,
  Dialect,
  type Engine,
  knownSchemaOf,
  makeDeterministic,
  originalDefinition,
  refusingSqliteFaults,
  tokenize,
} from '@dbcluster/sql'
import { firstValue, openDatabase } from '../open-database.js'
import { LackingFunctions } from './lacking-functions.js'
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
  /** About views that are kept, although no read can use them. */
  readonly notes: readonly string[]
}

/** SQLite's own tables, which it makes when it needs them. A file can give their names to anything else. */
const OWN_TABLE = /^CREATE TABLE \W?sqlite_(?:sequence|stat\d)\W?\s*\([\w\s,"`[\]]*\)$/i
/** The comments of the stored form. */
const MARK = /^\/\*dbcluster(?:\+\*\/|-| \d)/

/**
 * Checks each definition as if its owner sent it now, and gives it the form that replicas store.
 * @param engine what all rqliteds of the network can do
 */
export const storedSchema = (objects: readonly SchemaObject[], engine: Engine): StoredSchema => {
  const originals = objects.map((object) => ({ ...object, sql: originalDefinition(object.sql) }))
  // The indexes get their stored form too, so the upserts of triggers must not go by their present texts.
  const schema = knownSchemaOf(originals.filter(({ type }) => type !== 'index'))
  const dialect = dialectOf(engine)
  const planner = refusingSqliteFaults(createSqlPlanner(), () => engine.version)
  // A stored definition holds neither the time of its creation nor random values.
  const context = { nowMs: 0, randomBytes: (count: number) => new Uint8Array(count), schema }
  const findings: Finding[] = []
  const notes: string[] = []
  const lacking = new LackingFunctions()
  const texts = originals.map((object) => {
    if (OWN_TABLE.test(object.sql)) return object.sql
    try {
      refuseMarks(object.sql)
      const { plan } = dialect.rewrite({ plan: planner.plan(object.sql) }, schema)
      for (const name of lacking.in(object.sql)) {
        const [where, message] = [describeObject(object), `it calls ${name}(), and dbcluster has no such function`]
        if (object.type === 'view') notes.push(`${where}: ${message}. The view is kept, but reading it fails`)
        else findings.push({ where, message, hint: 'compute the value in the application' })
      }
      return makeDeterministic(plan, undefined, context).sql
    } catch (error) {
      if (!isDbClusterError(error)) throw error
      const { message, hint } = error
      findings.push({ where: describeObject(object), message, ...(hint === undefined ? {} : { hint }) })
      return object.sql
    }
  })
  return { texts, findings, notes }
}

/** A stored form inside a stored form is forged. Replicas would turn its comments into SQL that no check has seen. */
const refuseMarks = (original: string): void => {
  const hasMark =
    original.includes('/*dbcluster') &&
    tokenize(original).some(({ start, end }) => MARK.test(original.slice(start, end)))
  if (!hasMark && originalDefinition(original) === original) return
  throw new DbClusterError(
    'SQL_FORBIDDEN',
    'the definition has marks of the form in which dbcluster stores definitions',
    {
      hint: 'remove the comments that begin with "dbcluster"',
    },
  )
}

/** Gives definitions the form that rqliteds with this engine need. */
export const dialectOf = (engine: Engine): Dialect => {
  const empty = openDatabase(':memory:')
  return new Dialect({ engine: () => engine, evaluate: (query) => firstValue(empty, query) })
}

const describeObject = ({ type, name, table }: SchemaObject): string =>
  type === 'table' || type === 'view' ? `${type} "${name}"` : `${type} "${name}" on "${table}"`

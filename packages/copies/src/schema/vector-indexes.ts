import { isVectorIndex, originalDefinition, quoteIdentifier, wrongVectorIn } from '@dbcluster/sql'
import { messageOf } from '../failure-of.js'
import type { Database } from '../open-database.js'
import { type SchemaObject, schemaObjects } from './schema-objects.js'
import type { Finding } from './stored-schema.js'

/** The tables of libSQL's approximate search, in lower case: one for the settings, and one with the graph of each index. */
export const vectorShadowTables = (database: Database): ReadonlySet<string> => {
  const indexes = schemaObjects(database).filter(({ sql }) => isVectorIndex(sql) && originalDefinition(sql) === sql)
  return new Set(
    ['libsql_vector_meta', ...indexes.map(({ name }) => name.toLowerCase())].map((name) => `${name}_shadow`),
  )
}

/**
 * Creates each index of vectors again in its stored form, which checks the dimensions of all rows.
 * @param texts the stored form of each object
 */
export const storeVectorIndexes = (
  database: Database,
  objects: readonly SchemaObject[],
  texts: readonly string[],
): readonly Finding[] =>
  objects.flatMap(({ name, table, sql }, at) => {
    if (!isVectorIndex(sql)) return []
    try {
      database.exec(`DROP INDEX ${quoteIdentifier(name)}`)
      database.prepare(texts[at] ?? '').run()
      return []
    } catch (error) {
      const wrong = wrongVectorIn(messageOf(error))
      if (wrong === undefined) throw error
      return [{ where: `index "${name}" on "${table}"`, ...wrong }]
    }
  })

/** A definition in an export: as it was written. An index of vectors keeps its stored form, because only libSQL has the other. */
export const exportedDefinition = (sql: string): string => (isVectorIndex(sql) ? sql : originalDefinition(sql))

import { DbClusterError, LIMITS } from '@dbcluster/protocol'
import { type Database, rowsOf } from '../open-database.js'
import { isOwnTable } from './internal-tables.js'

/** The objects of a schema, and the characters of their definitions. */
export interface SchemaSize {
  readonly objects: number
  readonly chars: number
}

/** Whether a new database may have a schema of this size. */
export const fitsSchema = ({ objects, chars }: SchemaSize): boolean =>
  objects <= LIMITS.schemaObjects && chars <= LIMITS.schemaChars

/**
 * Checks the schema of an import against the limit that each CREATE statement has.
 * @returns its size
 * @throws DbClusterError `IMPORT_REFUSED`
 */
export const checkSchemaSize = (database: Database): SchemaSize => {
  const sql = 'SELECT name, length(sql) FROM sqlite_schema WHERE sql IS NOT NULL'
  const counted = rowsOf<[string, bigint]>(database, sql).filter(([name]) => !isOwnTable(name))
  const size = { objects: counted.length, chars: counted.reduce((sum, [, chars]) => sum + Number(chars), 0) }
  if (fitsSchema(size)) return size
  throw new DbClusterError(
    'IMPORT_REFUSED',
    `the schema would have ${size.objects} objects with ${size.chars} characters, and the limit is ${LIMITS.schemaObjects} objects with ${LIMITS.schemaChars} characters`,
    { hint: 'nothing was imported: drop tables, indexes, views or triggers, or divide them among several databases' },
  )
}

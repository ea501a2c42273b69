import { Connection } from './connection.js'
import type { DatabaseFile } from './types.js'

/** The read blocks its process, so a larger catalog fails. */
const LIMITS = { rowsMax: 20_000, bytesMax: 2 * 1024 * 1024 } as const

/** A view, a virtual table or a generated column could take any time. */
const HAS_MIGRATIONS = `SELECT 1 FROM sqlite_schema AS s, pragma_table_xinfo(s.name) AS c
  WHERE s.name = 'dbcluster_migrations' AND s.rootpage > 0 AND c.name = 'name' AND c.hidden = 0`

/** The rows of a query on a file's schema, and the names of its migrations. */
export interface Catalog {
  readonly definitions: readonly (readonly string[])[]
  readonly migrations: readonly unknown[]
}

/** Reads a catalog at one moment, in this process. The file is closed afterwards. @throws ReadFailure */
export const readCatalog = (file: DatabaseFile, definitionsSql: string): Catalog => {
  const connection = new Connection(file, LIMITS.bytesMax)
  const rows = (sql: string): readonly string[][] => JSON.parse(connection.read({ sql, params: [] }, LIMITS).rows)
  try {
    connection.begin()
    const migrations = rows(HAS_MIGRATIONS).length === 0 ? [] : rows('SELECT name FROM dbcluster_migrations').flat()
    return { definitions: rows(definitionsSql), migrations }
  } finally {
    connection.close()
  }
}

import { DatabaseSync, type DatabaseSyncInstance } from '@photostructure/sqlite'

/** No text or blob of an evaluation is longer. */
const VALUE_MAX_BYTES = 8 * 1024 * 1024

/**
 * Makes a function that gives the first value of a query without tables. It runs in this process, so the caller must know that the
 * query is cheap. The function throws what SQLite says.
 */
export const createEvaluator = (): ((query: string, ...values: readonly number[]) => unknown) => {
  let database: DatabaseSyncInstance | undefined
  return (query, ...values) => {
    database ??= new DatabaseSync(':memory:', { returnArrays: true, limits: { attach: 0, length: VALUE_MAX_BYTES } })
    return (database.prepare(query).get(...values) as unknown as readonly unknown[])[0]
  }
}

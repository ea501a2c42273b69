import { DatabaseSync } from '@photostructure/sqlite'
import { Dialect, type Engine, OLDEST_ENGINE } from '../../src/index.js'

/** The rows of one statement. */
export type Rows = (sql: string) => readonly (readonly unknown[])[]

/** An empty database in the SQLite that answers reads. */
export const openReader = (): Rows => {
  const database = new DatabaseSync(':memory:', { returnArrays: true, enableDoubleQuotedStringLiterals: true })
  return (sql) => Array.from(database.prepare(sql).all() as unknown as unknown[][], (row) => Array.from(row))
}

/** A dialect for one engine, or for whatever a function says. */
export const dialectOf = (engine: Engine | (() => Engine) = OLDEST_ENGINE): Dialect => {
  const rows = openReader()
  return new Dialect({
    engine: typeof engine === 'function' ? engine : () => engine,
    evaluate: (sql) => rows(sql)[0]?.[0],
  })
}

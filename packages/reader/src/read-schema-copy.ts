import type { JsonRows } from '@dbcluster/protocol'
import { DatabaseSync, type DatabaseSyncInstance } from '@photostructure/sqlite'
import { readFailure } from './connection.js'
import { ExactStatements } from './exact-statements.js'
import { readTogether } from './read-together.js'
import type { ReadJob, ReadOutcome, ReadsJob } from './types.js'
import { boundArguments } from './values.js'

/**
 * Runs statements on an empty database with the job's schema. It shows the columns of a statement after definitions that no
 * file has yet, and at a replica whose file cannot be used.
 * @throws ReadFailure `rows`, `bytes`; `sqlite` for a job of one statement
 */
export const readSchemaCopy = (job: ReadJob | ReadsJob): JsonRows | readonly ReadOutcome[] => {
  const database = new DatabaseSync(':memory:', {
    returnArrays: true,
    allowExtension: true,
    enableForeignKeyConstraints: false,
    enableDoubleQuotedStringLiterals: true,
    limits: { attach: 0 },
  })
  try {
    const statements = new ExactStatements(database)
    define(database, job.schema ?? [])
    const read: Parameters<typeof readTogether>[0]['read'] = (statement, limits) => {
      try {
        // The statement before may have changed the schema.
        statements.forgetSchema()
        if (statement.describesOnly === true) return statements.describe(statement.sql)
        return statements.run(statements.prepare(statement, limits.rowsMax), boundArguments(statement), limits)
      } catch (error) {
        throw readFailure(error)
      }
    }
    if ('statement' in job) return read(job.statement, job.limits)
    // No other connection writes here, so the statements need no transaction.
    return readTogether({ read, begin: () => undefined, end: () => undefined }, job)
  } finally {
    database.close()
  }
}

const VIRTUAL_TABLE = /^CREATE VIRTUAL /i

/** A virtual table comes first, because it creates its own tables. It comes again at its position, because it may read another table's columns. */
const define = (database: DatabaseSyncInstance, schema: readonly string[]): void => {
  // This allows the names of SQLite's own tables, such as sqlite_sequence.
  database.enableDefensive(false)
  database.exec('PRAGMA writable_schema=ON')
  for (const sql of [...schema.filter((text) => VIRTUAL_TABLE.test(text)), ...schema]) {
    try {
      database.prepare(sql).run()
    } catch {
      // It exists already. Otherwise the statements that name it report that it is missing.
    }
  }
  database.exec('PRAGMA writable_schema=OFF')
}

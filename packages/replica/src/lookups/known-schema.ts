import { Deadline } from '@dbcluster/base'
import { DbClusterError, type RowsResult, toDbClusterError } from '@dbcluster/protocol'
import type { ReadStatement } from '@dbcluster/reader'
import type { KnownSchema } from '@dbcluster/sql'
import type { Execution } from '../execution.js'
import { DEFINITIONS, schemaOfRows } from '../reads/definitions.js'
import { readForWrite } from './read-for-write.js'

/** The time limit for reading the schema. */
const READ_LIMIT_MS = 5_000

const QUERY: ReadStatement = { sql: DEFINITIONS, params: [] }

/** Returns the leader's schema, from the cache if possible. @throws DbClusterError `NOT_LEADER`, or the error from reading the schema */
export const knownSchema = async (execution: Execution): Promise<KnownSchema> => {
  const { database, deadline, reader } = execution
  const { file } = await database.leaseForWrite('weak', deadline)
  database.schema.check(file, () => reader.schemaVersion(file))
  return deadline.wait(database.schema.get('', () => readForAll(execution).then(schemaOfRows)))
}

/** Reads the schema once for all waiting requests. The read has its own deadline, so that one request's timeout does not fail the others. */
const readForAll = async (execution: Execution): Promise<RowsResult> => {
  const deadline = new Deadline(READ_LIMIT_MS)
  try {
    return await readForWrite({ ...execution, deadline }, QUERY)
  } catch (thrown) {
    const error = toDbClusterError(thrown)
    if (error.code !== 'TIMEOUT') throw error
    throw new DbClusterError(
      'DATABASE_UNAVAILABLE',
      `the schema of ${execution.database.name} could not be read within ${READ_LIMIT_MS} ms`,
      { hint: 'its replica may be overloaded: send it again', cause: error },
    )
  } finally {
    deadline.end()
  }
}

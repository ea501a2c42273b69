import { type DataOperation, DbClusterError, toDbClusterError } from '@dbcluster/protocol'
import type { DatabaseFile } from '@dbcluster/reader'
import type { RqliteClient } from '@dbcluster/rqlite'
import { isSqlOperation, runOperation } from '../operations.js'
import { mayRetry } from '../routing/retry-policy.js'
import type { Run, RunComponents } from '../run.js'
import type { SleepingFiles } from './sleeping-files.js'

/** An operation that changes nothing, on a database of which this node has a replica that sleeps. */
export type AsleepRun = Omit<Run, 'client' | 'sessions' | 'readOnly' | 'throughFollower'>

/**
 * Carries out an operation on the file of a replica that sleeps, which sleeps on.
 * @returns undefined where the database has to be awake for it
 * @throws DbClusterError what SQLite answers
 */
export const readAsleep = async (
  files: SleepingFiles,
  run: AsleepRun,
  operation: DataOperation,
): Promise<{ readonly result: unknown } | undefined> => {
  if (!isSqlOperation(operation)) return undefined
  const isStaleAllowed = operation.op === 'query' && operation.consistency === 'none'
  const asleep = { client: NO_RQLITED, readOnly: true, throughFollower: false }
  try {
    const read = files.use(run.name, isStaleAllowed ? 'none' : 'proven', async (file) => ({
      result: await runOperation({ ...run, ...asleep, sessions: sessionsOf(file) }, operation),
    }))
    return await run.deadline.wait(read)
  } catch (thrown) {
    const error = toDbClusterError(thrown)
    if (mayRetry(error, true)) return undefined
    throw error
  }
}

/** The proof is about the file as it is, so there is nothing more to wait for. */
const sessionsOf = (file: DatabaseFile): RunComponents['sessions'] => ({
  readLeading: (_name, _deadline, read) => read(file),
  readProven: (_name, _deadline, read) => read(file),
  readOwn: (_name, _deadline, read) => read(file),
})

/** The few results that only rqlited can give wake the database. */
const NO_RQLITED = new Proxy({} as RqliteClient, {
  get: () => {
    throw new DbClusterError('DATABASE_UNAVAILABLE', 'the replica sleeps, and only its rqlited can answer this')
  },
})

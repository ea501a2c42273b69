import { type DataOperation, DbClusterError, toDbClusterError } from '@dbcluster/protocol'
import type { DatabaseFile } from '@dbcluster/reader'
import type { RqliteClient } from '@dbcluster/rqlite'
import { mayRetry } from '../../routing/retry-policy.js'
import type { Execution, ExecutionComponents } from '../execution.js'
import type { SleepingFiles } from '../leases/sleeping-file.js'
import { isSqlOperation, runOperation } from '../operations.js'

/** An operation that changes nothing, on a database of which this node has a replica that sleeps. */
export type AsleepRun = Omit<Execution, 'client' | 'sessions' | 'readOnly' | 'viaFollower'>

/**
 * Carries out an operation on the file of a replica that sleeps, which sleeps on.
 * @returns undefined where the database has to be awake for it
 * @throws DbClusterError what SQLite answers
 */
export const readAsleep = async (
  files: SleepingFiles,
  execution: AsleepRun,
  operation: DataOperation,
): Promise<{ readonly result: unknown } | undefined> => {
  if (!isSqlOperation(operation)) return undefined
  const isStaleAllowed = operation.op === 'query' && operation.consistency === 'none'
  const asleep = { client: NO_RQLITED, readOnly: true, viaFollower: false }
  try {
    const read = files.use(execution.name, isStaleAllowed ? 'none' : 'proven', async (file) => ({
      result: await runOperation({ ...execution, ...asleep, sessions: sessionsOf(file) }, operation),
    }))
    return await execution.deadline.wait(read)
  } catch (thrown) {
    const error = toDbClusterError(thrown)
    if (mayRetry(error, true)) return undefined
    throw error
  }
}

/** The proof is about the file as it is, so there is nothing more to wait for. */
const sessionsOf = (file: DatabaseFile): ExecutionComponents['sessions'] => ({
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

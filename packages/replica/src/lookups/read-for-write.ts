import { DbClusterError, type RowsResult, valuesOf } from '@dbcluster/protocol'
import type { ReadStatement } from '@dbcluster/reader'
import type { Execution } from '../execution.js'
import { type Reads, type RowsOutcome, read } from '../reads/read.js'
import { readThroughRqlited } from './read-through-rqlited.js'

/** Runs reads at the leader, on behalf of a write or an open transaction. @throws DbClusterError `NOT_LEADER`, or any error of {@link read} */
export const readAtLeader = async (
  execution: Execution,
  consistency: 'weak' | 'strong',
  reads: Reads,
): Promise<readonly RowsOutcome[]> => {
  const { database, deadline } = execution
  const own = await read(execution, await database.leaseForWrite(consistency, deadline), reads)
  return own ?? readThroughRqlited(execution, reads)
}

/** Reads rows that a write needs, such as the schema. @throws DbClusterError as {@link readAtLeader} does, or if SQLite reports an error */
export const readForWrite = async (execution: Execution, statement: ReadStatement): Promise<RowsResult> => {
  const [outcome] = await readAtLeader(execution, 'weak', {
    statements: [statement],
    stopsAtFailure: true,
    isOwn: true,
  })
  if (outcome === undefined) throw new DbClusterError('INTERNAL', 'a read has no result')
  if ('error' in outcome) throw outcome.error
  return valuesOf(outcome)
}

import { DbClusterError, valuesOf } from '@dbcluster/protocol'
import { planStatement } from '@dbcluster/sql'
import type { CheckedStatement } from '../../check-statements.js'
import { changed } from '../../entries/data-version.js'
import type { Execution } from '../../execution.js'
import { readAtLeader } from '../../lookups/read-for-write.js'
import { asResults, readChecked } from '../../reads/answer-read.js'
import { READ_VERSION } from '../../reads/schema.js'
import type { StatementOutcome } from '../../results.js'

/** What {@link readFenced} must know about a transaction to detect writes by other clients. */
export interface Fence {
  /** The data version at the start of the transaction; undefined before its first statement. */
  readonly version: number | undefined
  /** Whether the transaction holds the write lock. */
  readonly hasWriteLock: boolean
}

/** The outcomes of statements, up to the first failure. */
export interface FencedOutcome {
  /** The data version that the statements saw. */
  readonly version: number
  readonly outcomes: readonly StatementOutcome[]
}

const VERSION: CheckedStatement = { plan: planStatement(READ_VERSION) }

/**
 * Runs a transaction's reads on the replica's file. Use it only while the transaction has not written.
 * @throws DbClusterError `SQLITE_BUSY_SNAPSHOT` if other clients have written since the transaction began; any error of {@link readAtLeader}
 */
export const readFenced = async (
  execution: Execution,
  reads: readonly CheckedStatement[],
  { version, hasWriteLock }: Fence,
): Promise<FencedOutcome> => {
  if (version === undefined) return readWithVersion(execution, 'strong', reads)
  const read = await readWithVersion(execution, 'weak', reads)
  // The read above may have seen half of another client's batch. Its version would not show that, because a batch changes the version last.
  // Fetch the version again with a `strong` read. Such a read goes through Raft, so it waits until the batch has finished.
  const latest = hasWriteLock ? read : await readWithVersion(execution, 'strong', [])
  if (read.version !== version || latest.version !== version) throw changed()
  return read
}

const readWithVersion = async (
  execution: Execution,
  consistency: 'weak' | 'strong',
  statements: readonly CheckedStatement[],
): Promise<FencedOutcome> => {
  const [version, ...outcomes] =
    (await readChecked((reads) => readAtLeader(execution, consistency, reads), [VERSION, ...statements], {
      stopsAtFailure: true,
    })) ?? []
  if (version === undefined) throw new DbClusterError('INTERNAL', 'the version of the data is missing')
  if ('error' in version) throw version.error
  return { version: Number(valuesOf(version).rows[0]?.[0]), outcomes: asResults(statements, outcomes) }
}

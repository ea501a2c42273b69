import type { CheckedStatement } from '../check-statements.js'
import type { Execution } from '../execution.js'
import { readTogether } from '../reads/read-together.js'
import { changed, type FencedOutcome } from './fenced.js'

/** What a transaction relies on. */
interface Fence {
  /** Of the data that it began with; undefined before its first statement. */
  readonly version: number | undefined
  /** Whether writes of others wait for it. */
  readonly hasWriteLock: boolean
}

const PROVEN = { level: 'strong', stopsAtFailure: true } as const

/**
 * Runs reads of a transaction that has not written, on the replica's file.
 * @throws DbClusterError `SQLITE_BUSY_SNAPSHOT` if others have written since it began; as {@link readTogether} does
 */
export const readFenced = async (
  execution: Execution,
  reads: readonly CheckedStatement[],
  { version, hasWriteLock }: Fence,
): Promise<FencedOutcome> => {
  if (version === undefined) return readTogether(execution, reads, PROVEN)
  const read = await readTogether(execution, reads, { level: 'weak', stopsAtFailure: true })
  // A batch changes its rows first and the version last. After a read through Raft, any batch that was running has ended.
  const latest = hasWriteLock ? read : await readTogether(execution, [], PROVEN)
  if (read.version !== version || latest.version !== version) throw changed()
  return read
}

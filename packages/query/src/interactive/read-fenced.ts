import type { GivenStatement } from '../check-statements.js'
import { readTogether } from '../reads/read-together.js'
import type { Run } from '../run.js'
import { changed, type FencedOutcome } from './fenced.js'

/** What a transaction relies on. */
interface Fence {
  /** Of the data that it began with; undefined before its first statement. */
  readonly version: number | undefined
  /** Whether writes of others wait for it. */
  readonly hasWriteGate: boolean
}

const PROVEN = { level: 'strong', stopsAtFailure: true } as const

/**
 * Runs reads of a transaction that has not written, on the replica's file.
 * @throws DbClusterError `SQLITE_BUSY_SNAPSHOT` if others have written since it began; as {@link readTogether} does
 */
export const readFenced = async (
  run: Run,
  reads: readonly GivenStatement[],
  { version, hasWriteGate }: Fence,
): Promise<FencedOutcome> => {
  if (version === undefined) return readTogether(run, reads, PROVEN)
  const read = await readTogether(run, reads, { level: 'weak', stopsAtFailure: true })
  // A batch changes its rows first and the version last. After a read through Raft, any batch that was running has ended.
  const latest = hasWriteGate ? read : await readTogether(run, [], PROVEN)
  if (read.version !== version || latest.version !== version) throw changed()
  return read
}

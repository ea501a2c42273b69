import { freeBytes } from '@dbcluster/base'
import { readCommitted } from '../../history/read-committed.js'
import { whileChanging } from '../../integrity/sleeping-files.js'
import { LiveRaftLog } from '../../internals/live-raft-log.js'
import { raftLogFile, raftLogSize } from '../../internals/raft-log.js'
import { bytesOf, replicaFiles } from '../../internals/replica-files.js'
import { rewriteRaftLog } from '../../internals/rewrite-raft-log.js'
import { snapshotIndexOnDisk } from '../../internals/voters-on-disk.js'

/**
 * How many entries the log keeps after a snapshot, so that members can catch up after a short outage.
 * rqlited uses the same number for its automatic snapshots. A snapshot request must state the number, or rqlited keeps the whole log.
 */
export const TRAILING_ENTRIES = 10_240

/** The size above which `freeLog` shrinks a log file. The file must also be larger than the database. */
const ASLEEP_BYTES = 128 * 1024

/** `freeLog` scans unarchived entries for writes before it shrinks a log. It skips a log with more unarchived entries than this limit. */
const ASLEEP_READS_MAX = 500

/** The size limits of a Raft log. */
export interface LogLimits {
  /** The target size of the log after a snapshot. Entries that the history has not archived yet may use up to `heldBytes` more. */
  readonly logBytes: number
  readonly heldBytes: number
  /** Entries after this log index must be kept, because the history has not archived them yet. Undefined if the history needs no entries. */
  readonly heldAfter: number | undefined
}

/** How many Raft log entries to keep at the next snapshot. */
export interface LogBudget {
  /** How many entries to keep so that lagging members can catch up. They also serve as a safety margin if the log grows during the snapshot. */
  readonly trailingEntries: number
  /** Additional entries that are kept because the history has not archived them yet. */
  readonly heldEntries: number
  /** Whether a snapshot is due, because the log has more than twice its allowed size. Entries held for the history do not count. */
  readonly isExceeded: boolean
}

/**
 * Computes how many log entries to keep, by dividing the byte limits by the average entry size.
 * If the newest entries are larger than average, the kept entries exceed the limits until a later snapshot.
 */
export const logBudget = async (directory: string, limits: LogLimits): Promise<LogBudget> => {
  const allowed = allowedBytes(directory, limits.logBytes)
  // The size takes a dozen reads, and a small file cannot exceed its limit.
  const isSmall = bytesOf(raftLogFile(directory)) <= allowed
  // Ignore read errors, because a log that changes during the read may seem damaged. The next poll reads the log again.
  const size =
    isSmall && limits.heldAfter === undefined ? undefined : await raftLogSize(directory).catch(() => undefined)
  const entryBytes = size === undefined || size.entries === 0 ? 0 : size.bytes / size.entries
  const heldEntries = await heldEntriesOf(directory, limits, entryBytes)
  if (size === undefined || size.bytes <= allowed)
    return { trailingEntries: TRAILING_ENTRIES, heldEntries, isExceeded: false }
  const entries = Math.max(1, Math.floor((size.entries * allowed) / size.bytes))
  return {
    trailingEntries: Math.min(entries, TRAILING_ENTRIES),
    heldEntries,
    isExceeded: size.bytes - heldEntries * entryBytes > 2 * allowed && size.entries > entries + heldEntries,
  }
}

/** Returns how many unarchived entries to keep: as many as fit into `heldBytes`, or into the free disk space if that is smaller. */
const heldEntriesOf = async (directory: string, limits: LogLimits, entryBytes: number): Promise<number> => {
  const { heldAfter, heldBytes } = limits
  if (heldAfter === undefined) return 0
  const lastIndex = await LiveRaftLog.read(directory, (log) => log.indexAt(-1)).catch(() => undefined)
  if (lastIndex === undefined || lastIndex <= heldAfter) return 0
  const bytes = Math.min(heldBytes, await freeBytes(directory).catch(() => heldBytes))
  return Math.min(lastIndex - heldAfter, entryBytes === 0 ? lastIndex : Math.floor(bytes / entryBytes))
}

/**
 * Shrinks a large Raft log file by rewriting it. rqlited never shrinks the file. Call this only on a stopped replica with a synced snapshot.
 * @param heldAfter the last index that the history has archived. If the log has a later write, the file is left unchanged
 * @throws Error if the log cannot be read or written. The log is then unchanged
 */
export const freeLog = async (directory: string, heldAfter: number | undefined): Promise<void> => {
  if (bytesOf(raftLogFile(directory)) <= allowedBytes(directory, ASLEEP_BYTES)) return
  const index = await snapshotIndexOnDisk(directory)
  if (index === undefined) return
  const keepFrom = (first: number): Promise<void> => whileChanging(directory, () => rewriteRaftLog(directory, first))
  if (heldAfter === undefined || heldAfter >= index) return keepFrom(index)
  if (index - heldAfter > ASLEEP_READS_MAX) return
  const { entries } = await readCommitted({ directory, appliedIndex: index }, { afterIndex: heldAfter, maxBytes: 0 })
  if (entries.length === 0) await keepFrom(heldAfter + 1)
}

/** Returns the log's size limit: max(database size, `atLeast`). If the log outgrows the database, a snapshot is the cheaper way to catch up. */
const allowedBytes = (directory: string, atLeast: number): number =>
  Math.max(atLeast, bytesOf(replicaFiles(directory).database))

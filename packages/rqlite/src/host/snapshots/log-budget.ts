import { stat } from 'node:fs/promises'
import { freeBytes } from '@dbcluster/base'
import { readCommitted } from '../../history/read-committed.js'
import { LiveRaftLog } from '../../internals/live-raft-log.js'
import { raftLogFile, raftLogSize } from '../../internals/raft-log.js'
import { replicaFiles } from '../../internals/replica-files.js'
import { rewriteRaftLog } from '../../internals/rewrite-raft-log.js'
import { snapshotIndexOnDisk } from '../../internals/voters-on-disk.js'

/**
 * How many entries the log keeps after a snapshot, so that members can catch up after a short outage. The value equals rqlited's default.
 * It must still be passed, because that default depends on automatic snapshots. With those turned off, rqlited would keep the whole log.
 */
export const TRAILING_ENTRIES = 10_240

/** The log file of a sleeping replica is shrunk only if it is larger than both this size and the database. */
const ASLEEP_BYTES = 1024 * 1024

/** `freeLog` keeps unarchived entries that are only reads, so that the history has no gap. With more than this many, it does not shrink the log. */
const ASLEEP_READS_MAX = 500

/** The size limits of a Raft log. */
export interface LogLimits {
  /** How many bytes the log keeps after a snapshot. `SnapshotPolicy` describes this limit and `heldBytes`. */
  readonly logBytes: number
  readonly heldBytes: number
  /** The entries after this index must be kept until the history has archived them. Undefined if no entries are needed. */
  readonly heldAfter: number | undefined
}

/** How many Raft log entries to keep at the next snapshot. */
export interface LogBudget {
  /** Entries kept so that lagging members can catch up. They are also a safety margin, because the log may grow before the snapshot truncates it. */
  readonly trailingEntries: number
  /** Additional entries that are kept because the history has not archived them yet. */
  readonly heldEntries: number
  /** Whether a snapshot is due, because the log has more than twice its allowed size. Entries held for the history do not count. */
  readonly isExceeded: boolean
}

/**
 * Converts the byte limits into numbers of entries, using the average entry size. If the newest entries are larger than the average,
 * too many are kept. Later snapshots correct that.
 */
export const logBudget = async (directory: string, limits: LogLimits): Promise<LogBudget> => {
  // Ignore read errors, because a log that changes during the read may seem damaged. The next poll reads the log again.
  const size = await raftLogSize(directory).catch(() => undefined)
  const allowed = await allowedBytes(directory, limits.logBytes)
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

/** How many unarchived entries to keep for the history. They must fit both `heldBytes` and the free disk space, because new writes have priority. */
const heldEntriesOf = async (directory: string, limits: LogLimits, entryBytes: number): Promise<number> => {
  const { heldAfter, heldBytes } = limits
  if (heldAfter === undefined) return 0
  const lastIndex = await LiveRaftLog.read(directory, (log) => log.indexAt(-1)).catch(() => undefined)
  // Keep no entries for the history if the log is unreadable, or has no entry after `heldAfter`.
  if (lastIndex === undefined || lastIndex <= heldAfter) return 0
  const bytes = Math.min(heldBytes, await freeBytes(directory).catch(() => heldBytes))
  return Math.min(lastIndex - heldAfter, entryBytes === 0 ? lastIndex : Math.floor(bytes / entryBytes))
}

/**
 * Rewrites a large log to free its space, because rqlited never shrinks that file. The replica must be stopped, and its snapshot synced.
 * @param heldAfter the log is left unchanged if it has a write after this index
 * @throws Error if the log cannot be read or written. The log is then unchanged
 */
export const freeLog = async (directory: string, heldAfter: number | undefined): Promise<void> => {
  if ((await stat(raftLogFile(directory))).size <= (await allowedBytes(directory, ASLEEP_BYTES))) return
  const index = await snapshotIndexOnDisk(directory)
  if (index === undefined) return
  if (heldAfter === undefined || heldAfter >= index) return rewriteRaftLog(directory, index)
  if (index - heldAfter > ASLEEP_READS_MAX) return
  const { entries } = await readCommitted({ directory, appliedIndex: index }, { afterIndex: heldAfter, maxBytes: 0 })
  if (entries.length === 0) await rewriteRaftLog(directory, heldAfter + 1)
}

/** Returns the log's size limit: the database's size, or `atLeast` if larger. Beyond it, a lagging member is cheaper to update from a snapshot. */
const allowedBytes = async (directory: string, atLeast: number): Promise<number> => {
  const database = await stat(replicaFiles(directory).database).catch(() => undefined)
  return Math.max(atLeast, database?.size ?? 0)
}

import { stat } from 'node:fs/promises'
import { freeBytes } from '@dbcluster/base'
import { readCommitted } from '../../history/read-committed.js'
import { LiveRaftLog } from '../../internals/live-raft-log.js'
import { raftLogFile, raftLogSize } from '../../internals/raft-log.js'
import { replicaFiles } from '../../internals/replica-files.js'
import { rewriteRaftLog } from '../../internals/rewrite-raft-log.js'
import { snapshotIndexOnDisk } from '../../internals/voters-on-disk.js'

/**
 * How many entries the log keeps after a snapshot, so that members can catch up after a short outage. This is rqlited's default, but must be
 * passed explicitly: rqlited derives the value from the threshold for automatic snapshots, and keeps the whole log if they are off.
 */
export const TRAILING_ENTRIES = 10_240

/** The log file of a sleeping replica is shrunk only if it is larger than both this size and the database. */
const ASLEEP_BYTES = 1024 * 1024

/** The most read-only entries that a log may keep when it is shrunk. They are kept only so that the archived history has no gap. */
const ASLEEP_READS_MAX = 500

/** The size limits of a Raft log. */
export interface LogLimits {
  /** See `SnapshotPolicy`. */
  readonly logBytes: number
  readonly heldBytes: number
  /** The entries after this index must be kept until the history has archived them. Undefined if no entries are needed. */
  readonly heldAfter: number | undefined
}

/** How many Raft log entries to keep at the next snapshot. */
export interface LogBudget {
  /** Entries kept so that lagging members can catch up. They are also a margin for entries that arrive before the log is truncated. */
  readonly trailingEntries: number
  /** Additional entries that are kept because the history has not archived them yet. */
  readonly heldEntries: number
  /** Whether a snapshot is due, because the log has more than twice its allowed size. Entries held for the history do not count. */
  readonly isExceeded: boolean
}

/**
 * Converts the byte limits into numbers of entries, using the average entry size. If the newest entries are above average, the log stays too
 * large, and the next snapshots shorten it further.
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

/** How many entries to keep until the history archives them. Their size is also capped at the free disk space, because new writes matter more. */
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

/** A log may be as large as its database. Up to that size, sending entries to a lagging member is cheaper than sending the whole database. */
const allowedBytes = async (directory: string, atLeast: number): Promise<number> => {
  const database = await stat(replicaFiles(directory).database).catch(() => undefined)
  return Math.max(atLeast, database?.size ?? 0)
}

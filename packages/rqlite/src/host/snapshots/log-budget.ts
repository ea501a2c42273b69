import { stat } from 'node:fs/promises'
import { freeBytes } from '@dbcluster/base'
import { readCommitted } from '../../history/read-committed.js'
import { LiveRaftLog } from '../../internals/live-raft-log.js'
import { raftLogFile, raftLogSize } from '../../internals/raft-log.js'
import { replicaFiles } from '../../internals/replica-files.js'
import { rewriteRaftLog } from '../../internals/rewrite-raft-log.js'
import { snapshotIndexOnDisk } from '../../internals/voters-on-disk.js'

/**
 * How many entries the log keeps after a snapshot, for members that were briefly away. This is rqlited's default. It must be
 * passed explicitly: rqlited derives it from the threshold of automatic snapshots, and would keep the whole log when those are
 * off.
 */
export const TRAILING_ENTRIES = 10_240

/** A sleeping replica keeps a log file up to this size. */
const ASLEEP_BYTES = 1024 * 1024

/** The most entries of reads that a rewritten log keeps. They are kept only so that the history has no gap. */
const ASLEEP_READS_MAX = 500

/** The limits of a log. */
export interface LogLimits {
  /** See `SnapshotPolicy`. */
  readonly logBytes: number
  readonly heldBytes: number
  /** The history still needs the entries after this index. Undefined: it needs none. */
  readonly heldAfter: number | undefined
}

/** How much of a log stays at the next snapshot. */
export interface LogBudget {
  /** Entries kept for members that were away. They are also a margin for entries that arrive before the log is truncated. */
  readonly trailingEntries: number
  /** Additional entries kept for the history. */
  readonly heldEntries: number
  /** Whether a snapshot is due, because the log has more than twice its allowed size. Entries held for the history do not count. */
  readonly isExceeded: boolean
}

/**
 * Turns the limits in bytes into entries, by their average size. If the newest entries are larger than the others, the log stays too
 * large, and the next snapshots shorten it further.
 */
export const logBudget = async (directory: string, limits: LogLimits): Promise<LogBudget> => {
  // A log that changes while it is read may seem damaged. The next poll reads it again.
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

/** How many entries to keep for the history. They may take at most as many bytes as the disk has free, because new writes matter more. */
const heldEntriesOf = async (directory: string, limits: LogLimits, entryBytes: number): Promise<number> => {
  const { heldAfter, heldBytes } = limits
  if (heldAfter === undefined) return 0
  const lastIndex = await LiveRaftLog.read(directory, (log) => log.indexAt(-1)).catch(() => undefined)
  // A log that cannot be read has no history to keep.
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

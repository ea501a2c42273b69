import { stat } from 'node:fs/promises'
import { freeBytes } from '@dbcluster/base'
import { readCommitted } from '../../history/read-committed.js'
import { LiveRaftLog } from '../../internals/live-raft-log.js'
import { raftLogFile, raftLogSize } from '../../internals/raft-log.js'
import { replicaFiles } from '../../internals/replica-files.js'
import { rewriteRaftLog } from '../../internals/rewrite-raft-log.js'
import { snapshotIndexOnDisk } from '../../internals/voters-on-disk.js'

/**
 * Entries that stay behind a snapshot, for members that were away for a moment: rqlited's own default. With its automatic
 * snapshots switched off, rqlited would keep the whole log, because it derives this number from their threshold.
 */
export const TRAILING_ENTRIES = 10_240

/** A sleeping replica keeps a log file up to this size. */
const ASLEEP_BYTES = 1024 * 1024

/** Reads through Raft that a rewritten log may keep, so that its history has no gap. */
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
  /** For members that were away. They are also the margin for entries that arrive between this count and the cut. */
  readonly trailingEntries: number
  /** For the history, in addition. */
  readonly heldEntries: number
  /** The log has twice the bytes that it may keep, besides those that are held, so a snapshot is due. */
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

/** Writes matter more than their history, so a log holds at most as many bytes as its disk still has free. */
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
 * Frees the space of a large log, because rqlited never shrinks that file. The replica must be stopped, and its snapshot synced.
 * @param heldAfter the log stays as it is while a write follows this index
 * @throws Error when the log cannot be read or written; it is unchanged then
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

/** A member that lacks entries gets the whole database in their place. So a log that is smaller than the database is worth keeping. */
const allowedBytes = async (directory: string, atLeast: number): Promise<number> => {
  const database = await stat(replicaFiles(directory).database).catch(() => undefined)
  return Math.max(atLeast, database?.size ?? 0)
}

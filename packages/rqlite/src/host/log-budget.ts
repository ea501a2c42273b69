import { stat } from 'node:fs/promises'
import { raftLogFile, raftLogSize } from '../internals/raft-log.js'
import { rewriteRaftLog } from '../internals/rewrite-raft-log.js'
import { snapshotIndexOnDisk } from '../internals/voters-on-disk.js'
import { replicaFiles } from '../process/replica-files.js'

/**
 * Entries that stay behind a snapshot, for members that were away for a moment: rqlited's own default. With its automatic
 * snapshots switched off, rqlited would keep the whole log, because it derives this number from their threshold.
 */
export const TRAILING_ENTRIES = 10_240

/** A sleeping replica keeps a log file up to this size. */
const ASLEEP_BYTES = 1024 * 1024

/** How much of a log stays at the next snapshot. */
export interface LogBudget {
  readonly trailingEntries: number
  /** The log has twice the bytes that it may keep, so a snapshot is due. */
  readonly isExceeded: boolean
}

/**
 * Turns the limit in bytes into entries, by their average size. If the newest entries are larger than the others, the log stays too
 * large, and the next snapshots shorten it further.
 * @param logBytes see `SnapshotPolicy`
 */
export const logBudget = async (directory: string, logBytes: number): Promise<LogBudget> => {
  // A log that changes while it is read may seem damaged. The next poll reads it again.
  const size = await raftLogSize(directory).catch(() => undefined)
  const allowed = await allowedBytes(directory, logBytes)
  if (size === undefined || size.bytes <= allowed) return { trailingEntries: TRAILING_ENTRIES, isExceeded: false }
  const entries = Math.max(1, Math.floor((size.entries * allowed) / size.bytes))
  return {
    trailingEntries: Math.min(entries, TRAILING_ENTRIES),
    isExceeded: size.bytes > 2 * allowed && size.entries > entries,
  }
}

/**
 * Frees the space of a large log, because rqlited never shrinks that file. The replica must be stopped, and its snapshot synced.
 * @throws Error when the log cannot be read or written; it is unchanged then
 */
export const freeLog = async (directory: string): Promise<void> => {
  if ((await stat(raftLogFile(directory))).size <= (await allowedBytes(directory, ASLEEP_BYTES))) return
  const index = await snapshotIndexOnDisk(directory)
  if (index !== undefined) await rewriteRaftLog(directory, index)
}

/** A member that lacks entries gets the whole database in their place. So a log that is smaller than the database is worth keeping. */
const allowedBytes = async (directory: string, atLeast: number): Promise<number> => {
  const database = await stat(replicaFiles(directory).database).catch(() => undefined)
  return Math.max(atLeast, database?.size ?? 0)
}

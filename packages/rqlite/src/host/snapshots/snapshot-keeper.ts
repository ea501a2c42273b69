import { setTimeout as pause } from 'node:timers/promises'
import { LiveRaftLog } from '../../internals/live-raft-log.js'
import { raftLogFile } from '../../internals/raft-log.js'
import { bytesOf, replicaFiles } from '../../internals/replica-files.js'
import { snapshotIndexByName } from '../../internals/snapshot-files.js'
import { isMarked } from '../../power/snapshot-records.js'
import { logBudget } from './log-budget.js'

/** The thresholds at which a running replica takes a snapshot. */
export interface SnapshotPolicy {
  /** How often to check whether a snapshot is due. @default 10_000 */
  readonly lookMs: number
  /** A snapshot is due when the WAL has this size. @default 4 MiB */
  readonly walBytes: number
  /** A snapshot is due after this many new log entries, even if they changed nothing. @default 8_192 */
  readonly entries: number
  /**
   * A snapshot trims the Raft log to `max(logBytes, database size)`. The next snapshot is due when the log exceeds twice that target.
   * @default 8 MiB
   */
  readonly logBytes?: number
  /** How many additional bytes the log may use for entries that the history has not archived yet (see `ReplicaLogs.hold`). @default 1 GiB */
  readonly heldBytes?: number
}

export const DEFAULT_SNAPSHOT_POLICY: Required<SnapshotPolicy> = {
  lookMs: 10_000,
  walBytes: 4 * 1024 * 1024,
  entries: 8_192,
  logBytes: 8 * 1024 * 1024,
  heldBytes: 1024 * 1024 * 1024,
}

/** The maximum number of periodic checks to skip after a failed snapshot. Waiting gives an obstacle, such as a long read, time to end. */
const MOST_LOOKS_SKIPPED = 32

/** Open private views can postpone a snapshot at most `looks` times, and only while the WAL is smaller than `walTimes * walBytes`. */
const POSTPONED_MAX = { walTimes: 16, looks: 60 } as const

/** The result of a snapshot attempt: true for success, false for failure, or `postponed` if open private views prevented the snapshot. */
export type SnapshotOutcome = boolean | 'postponed'

export interface SnapshotKeeperInit extends Required<SnapshotPolicy> {
  readonly directory: string
  /** Returns the last log index if the replica is known to be idle, and undefined otherwise. @default always undefined */
  readonly restsAt?: () => number | undefined
  /** Resolves when the replica is no longer idle. Its leader runs every ten minutes at least. @default at once */
  readonly untilActive?: () => Promise<void> | undefined
  /** Returns whether the replica's file contains every write. Starts a rebuild if a write is missing. Never rejects. @default no check */
  readonly prove?: () => Promise<boolean>
  /** Returns the index of the last Raft log entry that has been archived. Snapshots keep the later entries in the log. @default no entries are held */
  readonly heldAfter?: () => number | undefined
  /** Takes a snapshot. @param isRequired whether to take the snapshot even if that invalidates open private views */
  readonly take: (isRequired: boolean) => Promise<SnapshotOutcome>
  /** Flushes a snapshot to disk if the replica has received one from the leader. Never rejects. */
  readonly syncReceived: () => Promise<unknown>
  readonly signal: AbortSignal
}

/** Takes snapshots of a running replica until the signal aborts, so that its log and WAL stay short. */
export const keepSnapshots = async (init: SnapshotKeeperInit): Promise<void> => {
  const { lookMs, signal, take } = init
  let skip = 0
  let failures = 0
  let postponed = 0
  /** The values of `restsAt` and `heldAfter` when the replica was last found idle. The loop skips its work until one of them changes. */
  let checked: string | undefined
  for (;;) {
    try {
      // The pause is random, so that the replicas do not all take a snapshot at once.
      await pause(lookMs * (0.8 + 0.4 * Math.random()), undefined, { signal, ref: false })
    } catch {
      return
    }
    const restsAt = init.restsAt?.()
    const state = restsAt === undefined ? undefined : `${restsAt} ${init.heldAfter?.()}`
    if (state !== undefined && state === checked) {
      await init.untilActive?.()
      continue
    }
    await init.syncReceived()
    if ((await init.prove?.()) === false) continue
    skip -= 1
    if (skip > 0) continue
    checked = state
    if (!(await isDue(init))) continue
    checked = undefined
    const isLarge = bytesOf(replicaFiles(init.directory).wal) >= POSTPONED_MAX.walTimes * init.walBytes
    const outcome = await take(isLarge || postponed >= POSTPONED_MAX.looks)
    postponed = outcome === 'postponed' ? postponed + 1 : 0
    failures = outcome === false ? failures + 1 : 0
    skip = failures === 0 ? 0 : Math.min(2 ** failures, MOST_LOOKS_SKIPPED)
  }
}

const isDue = async (init: SnapshotKeeperInit): Promise<boolean> => {
  const { directory, walBytes, entries, logBytes, heldBytes, heldAfter } = init
  // A leftover marker file means that rqlited may still be working on the previous snapshot.
  // Request a new snapshot, whose success proves that the previous one has ended.
  if (isMarked(directory)) return true
  if (bytesOf(replicaFiles(directory).wal) >= walBytes) return true
  // The budget takes a dozen reads, and a small file cannot exceed it.
  const isLarge = bytesOf(raftLogFile(directory)) > 2 * logBytes
  if (isLarge && (await logBudget(directory, { logBytes, heldBytes, heldAfter: heldAfter?.() })).isExceeded) return true
  try {
    const lastIndex = await LiveRaftLog.read(directory, (log) => log.indexAt(-1))
    return lastIndex >= entries && lastIndex - (await snapshotIndexByName(directory)) >= entries
  } catch {
    return false // the log is missing or busy; the next check tries again
  }
}

import { setTimeout as pause } from 'node:timers/promises'
import type { RqliteClient } from '../../client/rqlite-client.js'
import { bytesOf, replicaFiles } from '../../internals/replica-files.js'
import { isMarked } from '../../power/snapshot-records.js'
import { logBudget } from './log-budget.js'

/** When a replica that runs is due for a snapshot. */
export interface SnapshotPolicy {
  /** How often that is looked at. @default 10_000 */
  readonly lookMs: number
  /** The WAL holds so much. @default 4 MiB */
  readonly walBytes: number
  /** The log has grown by so many entries since the last one, whether or not they changed anything. @default 8_192 */
  readonly entries: number
  /**
   * Bytes of the log that stay behind a snapshot, or the size of the database if that is larger. A snapshot is due at twice as much.
   * @default 8 MiB
   */
  readonly logBytes?: number
  /** Bytes of the log that stay in addition, for entries that `ReplicaLogs.hold` keeps. @default 1 GiB */
  readonly heldBytes?: number
}

export const DEFAULT_SNAPSHOT_POLICY: Required<SnapshotPolicy> = {
  lookMs: 10_000,
  walBytes: 4 * 1024 * 1024,
  entries: 8_192,
  logBytes: 8 * 1024 * 1024,
  heldBytes: 1024 * 1024 * 1024,
}

/** A status costs rqlited more than a file's size costs us. */
const LOOKS_PER_STATUS = 6
/** What hinders one snapshot, such as a long read, may hinder the next: the pause doubles, up to this many looks. */
const MOST_LOOKS_SKIPPED = 32

/** Private views postpone a snapshot until the WAL has this many times its usual limit, or for so many looks. */
const POSTPONED_MAX = { walTimes: 16, looks: 60 } as const

/** Whether a snapshot has succeeded; or that it was not tried, because of private views. */
export type SnapshotOutcome = boolean | 'postponed'

export interface SnapshotKeeperInit extends Required<SnapshotPolicy> {
  readonly directory: string
  readonly client: RqliteClient
  /** Where its log ends, while it is known not to grow. @default that is never known */
  readonly restsAt?: () => number | undefined
  /** Proves its file, and has it rebuilt if that fails. It never rejects. @default nothing is proved */
  readonly prove?: () => Promise<boolean>
  /** The history still needs the entries after this index. @default it needs none */
  readonly heldAfter?: () => number | undefined
  /** Takes one. @param isRequired whether it may end private views */
  readonly take: (isRequired: boolean) => Promise<SnapshotOutcome>
  /** Syncs a snapshot that the leader has sent. It never rejects. */
  readonly syncReceived: () => Promise<unknown>
  readonly signal: AbortSignal
}

/** Has snapshots taken of a running replica, so that its log and WAL stay short, until the signal is aborted. */
export const keepSnapshots = async (init: SnapshotKeeperInit): Promise<void> => {
  const { lookMs, signal, take } = init
  let skip = 0
  let failures = 0
  let postponed = 0
  /** The state of a resting replica that needed no snapshot. */
  let checked: string | undefined
  for (let look = 1; ; look += 1) {
    try {
      // Busy replicas should not all take a snapshot at once. Those that rest only wake the node, so they do that together.
      const share = checked === undefined ? 0.8 + 0.4 * Math.random() : 1.5 - ((performance.now() / lookMs + 0.5) % 1)
      await pause(lookMs * share, undefined, { signal, ref: false })
    } catch {
      return
    }
    const restsAt = init.restsAt?.()
    const state = restsAt === undefined ? undefined : `${restsAt} ${init.heldAfter?.()}`
    if (state !== undefined && state === checked) continue
    await init.syncReceived()
    if ((await init.prove?.()) === false) continue
    skip -= 1
    if (skip > 0) continue
    checked = state
    if (!(await isDue(init, state !== undefined || look % LOOKS_PER_STATUS === 0))) continue
    checked = undefined
    const isLarge = (await bytesOf(replicaFiles(init.directory).wal)) >= POSTPONED_MAX.walTimes * init.walBytes
    const outcome = await take(isLarge || postponed >= POSTPONED_MAX.looks)
    postponed = outcome === 'postponed' ? postponed + 1 : 0
    failures = outcome === false ? failures + 1 : 0
    skip = failures === 0 ? 0 : Math.min(2 ** failures, MOST_LOOKS_SKIPPED)
  }
}

const isDue = async (
  { directory, client, walBytes, entries, logBytes, heldBytes, heldAfter }: SnapshotKeeperInit,
  askIt: boolean,
): Promise<boolean> => {
  // Only a snapshot that succeeds shows that rqlited has finished the last one.
  if (isMarked(directory)) return true
  const held = await bytesOf(replicaFiles(directory).wal)
  if (held >= walBytes || (await logBudget(directory, { logBytes, heldBytes, heldAfter: heldAfter?.() })).isExceeded)
    return true
  if (!askIt) return false
  try {
    const { lastLogIndex, snapshotIndex } = await client.status()
    return lastLogIndex - snapshotIndex >= entries
  } catch {
    return false // not up, or busy: the next look
  }
}

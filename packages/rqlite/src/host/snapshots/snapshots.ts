import type { Logger } from '@dbcluster/protocol'
import type { RqliteCapabilities } from '../../binary/capabilities.js'
import type { RqliteClient } from '../../client/rqlite-client.js'
import { needsWholeSnapshot } from '../../internals/error-texts.js'
import { LiveRaftLog } from '../../internals/live-raft-log.js'
import { hasConfigurationAfter } from '../../internals/raft-log.js'
import type { RaftView } from '../../internals/raft-view.js'
import { replicaFiles } from '../../internals/replica-files.js'
import { watchSnapshots } from '../../internals/snapshot-store.js'
import { snapshotIndexOnDisk } from '../../internals/voters-on-disk.js'
import { syncStopped } from '../../power/go-back.js'
import { dropCopy } from '../../power/snapshot-copy.js'
import { isMarked, readMark } from '../../power/snapshot-records.js'
import { syncReceived } from '../../power/unsynced-snapshot.js'
import { prepareWayBack } from '../../power/way-back.js'
import { FLOOR_BYTES } from '../room-watch.js'
import { snapshotOverStaleLog } from '../start/stale-log.js'
import { viewOf } from '../view-of.js'
import { freeLog, type LogBudget, logBudget } from './log-budget.js'
import { DEFAULT_SNAPSHOT_POLICY, keepSnapshots, type SnapshotOutcome, type SnapshotPolicy } from './snapshot-keeper.js'
import { checkRoomForSnapshot, type SnapshotOf, takeSnapshot } from './take-snapshot.js'

/**
 * Waits briefly for a file's private views to close, because a snapshot can invalidate them. Then calls `take` to take the snapshot.
 * @param isRequired whether to call `take` even if views are still open
 * @returns whether `take` was called
 */
export type BetweenViews = (path: string, isRequired: boolean, take: () => Promise<void>) => Promise<boolean>

export interface SnapshotsInit {
  readonly capabilities: RqliteCapabilities
  readonly logger: Logger
  readonly policy: Partial<SnapshotPolicy> | undefined
  /** The disk space that must remain free after a snapshot. @default 16 MiB */
  readonly roomFloorBytes?: number
  /** Aborts the running reads of a SQLite file. */
  readonly releaseFile: (path: string) => Promise<unknown>
  /** Coordinates snapshots with open private views. @default there are no views */
  readonly betweenViews?: BetweenViews
  /** Returns the last Raft log index that the history has archived. All later entries must stay in the log. @default no entries must stay */
  readonly heldAfter?: (name: string) => number | undefined
  /**
   * Called when a replica can take no more snapshots. An interrupted snapshot requires a full snapshot next, and the disk has no room for it.
   * The callback can restart the replica, which undoes the interrupted snapshot.
   */
  readonly onStuck?: (name: string) => void
  /** Called when a replica has got a snapshot that its log contradicts (`start/stale-log`). */
  readonly onStaleLog?: (name: string) => void
}

/** A running replica of which snapshots are taken. */
export interface SnapshotSubject {
  readonly name: string
  readonly directory: string
  readonly client: RqliteClient
  /** Its present status. @default it is polled */
  readonly view?: RaftView | undefined
  /** Returns the index of the last Raft log entry if the replica is known to be idle. Otherwise returns undefined. */
  readonly restsAt?: () => number | undefined
  readonly untilActive?: () => Promise<void> | undefined
  /** Checks that the file has every applied write. A snapshot of a faulty file would make the fault permanent. @default no check */
  readonly prove?: () => Promise<boolean>
  /** Checks the write-ahead log, whose damage a snapshot would bring into both twins. @default no check */
  readonly verifyLog?: () => Promise<boolean>
}

/** Before a new replica joins, the Raft log is truncated to about `trailingEntries`, but only if the last log index has reached `worthFrom`. */
const NEWCOMER = { trailingEntries: 128, worthFrom: 1_024 } as const

const STATUS_LIMIT_MS = 2_000

/** How long a read may block a snapshot. All writes wait meanwhile. */
const READ_GRACE_MS = 1_000

/**
 * Whether the newest committed log entry may be a membership change. Raft refuses a snapshot right after such a change.
 * Do not try one anyway: even a refused attempt empties SQLite's write-ahead log, which forces the next snapshot to copy the whole database.
 */
export const isChangeOfMembersLast = ({ fsmIndex, commitIndex }: RaftView): boolean => fsmIndex < commitIndex

/** Reads the log to find out whether a membership change follows the last applied command. {@link isChangeOfMembersLast} only guesses. */
export const isChangeOfMembersPending = async (directory: string, view: RaftView): Promise<boolean> =>
  view.fsmIndex < view.lastLogIndex && hasConfigurationAfter(directory, view.fsmIndex).catch(() => true)

/** Takes and schedules the snapshots of a host's replicas. */
export class Snapshots {
  readonly #init: SnapshotsInit
  readonly #policy: Required<SnapshotPolicy>

  constructor(init: SnapshotsInit) {
    this.#init = init
    this.#policy = { ...DEFAULT_SNAPSHOT_POLICY, ...init.policy }
  }

  /**
   * Takes a snapshot now, and truncates the Raft log.
   * @param entriesMax the most entries to leave in the log, not counting those that the history has yet to archive
   * @returns whether all applied entries are now in a snapshot
   */
  take(subject: SnapshotSubject, entriesMax = Number.POSITIVE_INFINITY): Promise<boolean> {
    return this.#required(subject, () => this.#take(subject, entriesMax, isChangeOfMembersLast))
  }

  /** Takes a snapshot even while committed writes wait to be applied. @returns whether it succeeded */
  takeAmidWrites(subject: SnapshotSubject): Promise<boolean> {
    return this.#required(subject, () => this.#takeAmidWrites(subject))
  }

  /** Whether Raft would refuse a snapshot now, because no command has been applied since the last membership change. */
  async isRefused({ directory, client }: SnapshotSubject): Promise<boolean> {
    const view = await viewOf(client)
    return view !== undefined && isChangeOfMembersPending(directory, view)
  }

  #takeAmidWrites(subject: SnapshotSubject): Promise<boolean> {
    return this.#take(subject, Number.POSITIVE_INFINITY, (view) => isChangeOfMembersPending(subject.directory, view))
  }

  async #required(subject: SnapshotSubject, take: () => Promise<boolean>): Promise<boolean> {
    return (await this.#betweenViews(subject, true, take)) === true
  }

  async #betweenViews(
    subject: SnapshotSubject,
    isRequired: boolean,
    take: () => Promise<boolean>,
  ): Promise<SnapshotOutcome> {
    const { betweenViews } = this.#init
    // Make the fallback copy first. Inside `betweenViews`, the copying would keep new private views waiting.
    await this.#prepareWayBack(subject)
    if (betweenViews === undefined) return take()
    let outcome: SnapshotOutcome = 'postponed'
    await betweenViews(replicaFiles(subject.directory).database, isRequired, async () => {
      outcome = await take()
    })
    return outcome
  }

  /** Copies an existing snapshot, as a fallback in case a power cut damages the next one. Ignores errors: taking the next snapshot reports them. */
  async #prepareWayBack({ name, directory }: SnapshotSubject, isCutNeeded = false): Promise<void> {
    const { capabilities, logger } = this.#init
    if (!capabilities.failedSnapshotLeavesHole || isMarked(directory)) return
    const isLogDue = isCutNeeded || (await this.#budget(name, directory)).isExceeded
    if ((await prepareWayBack(directory, isLogDue).catch(() => null)) === undefined)
      logger.warn('No room for the copy that protects a snapshot from a power cut', { database: name })
  }

  #budget(name: string, directory: string): Promise<LogBudget> {
    return logBudget(directory, { ...this.#policy, heldAfter: this.#init.heldAfter?.(name) })
  }

  async #take(
    { name, directory, client, prove, verifyLog, view: known }: SnapshotSubject,
    entriesMax: number,
    mustWait: (view: RaftView) => boolean | Promise<boolean>,
  ): Promise<boolean> {
    const { capabilities, logger, onStuck, roomFloorBytes = FLOOR_BYTES } = this.#init
    try {
      const view = known ?? (await client.status({ timeoutMs: STATUS_LIMIT_MS }))
      if ((await mustWait(view)) || (await verifyLog?.()) === false) return false
      const budget = await this.#budget(name, directory)
      const trailingEntries = budget.heldEntries + Math.min(budget.trailingEntries, entriesMax)
      const of = { directory, client, capabilities, trailingEntries, prove }
      const take = async (): Promise<void> => {
        await checkRoomForSnapshot(directory, roomFloorBytes).catch(async (error: unknown) => {
          if ((await readMark(directory))?.wayBack !== undefined) onStuck?.(name)
          throw error
        })
        await this.#takeEndingReads(of)
      }
      // The mark of the refused snapshot makes the second one a full snapshot.
      await take().catch((error: unknown) => (needsWholeSnapshot(error) ? take() : Promise.reject(error)))
      // If rqlite skipped the incremental snapshot, take a full one, which it never skips.
      // A dummy write would also force a snapshot, but writes are impossible on a follower or while the database falls asleep.
      if (await hasSkippedVoters(directory, view)) await this.#takeEndingReads({ ...of, isWhole: true })
      return true
    } catch (error) {
      logger.warn('No snapshot was taken: the next start replays the log', { database: name, error: String(error) })
      return false
    }
  }

  /**
   * Takes a snapshot and truncates the log, so that a new replica receives the snapshot instead of replaying the whole log.
   * During such a replay, the new replica would have an outdated member list, and could not vote for members that joined later.
   */
  async takeForNewcomer(subject: SnapshotSubject): Promise<void> {
    const { lastLogIndex } = await subject.client.status()
    // Raft keeps a fixed number of the newest entries, so concurrent writes could push out entries that the history has not archived yet.
    // As a margin, also keep half of the archived entries. The new replica still gets the snapshot, as long as entry 1 is dropped.
    const margin = Math.floor((this.#init.heldAfter?.(subject.name) ?? 0) / 2)
    const take = (): Promise<boolean> => this.take(subject, Math.max(NEWCOMER.trailingEntries, margin))
    if (lastLogIndex < NEWCOMER.worthFrom || !(await take())) return
    // An older snapshot is kept as a fallback for power cuts, and it can prevent the truncation of the log.
    // If the log still begins at entry 1, renew the fallback and try again.
    if ((await LiveRaftLog.read(subject.directory, (log) => log.indexAt(0)).catch(() => 1)) > 1) return
    await this.#prepareWayBack(subject, true)
    await take()
  }

  /** Syncs the files of a stopped replica, and deletes the fallback copy that protected it against a power cut. */
  async afterStop({ name, directory }: SnapshotSubject): Promise<void> {
    await syncStopped(directory).catch((error: unknown) =>
      this.#init.logger.warn('The snapshot of a stopped replica was not synced', {
        database: name,
        error: String(error),
      }),
    )
  }

  /** Frees disk space by deleting the snapshot copies that are kept in case of a power cut. Skips copies that a snapshot in progress needs. */
  freeWaysBack(replicas: Iterable<{ readonly spec: { readonly directory: string } }>): void {
    for (const { spec } of replicas) void dropCopy(spec.directory).catch(() => undefined)
  }

  /** Shrinks the Raft log file of a replica. The replica must be stopped, and its snapshot must be synced. */
  async freeLog(name: string, directory: string): Promise<void> {
    await freeLog(directory, this.#init.heldAfter?.(name)).catch((error: unknown) =>
      this.#init.logger.warn('The Raft log of a sleeping replica keeps its size', {
        database: name,
        error: String(error),
      }),
    )
  }

  /**
   * Takes snapshots for as long as the replica runs, unless this version of rqlited takes them by itself.
   * @param exclusively a function that runs `work` while no other task uses this replica
   */
  keep(
    subject: SnapshotSubject,
    signal: AbortSignal,
    exclusively: (work: () => Promise<SnapshotOutcome>) => Promise<SnapshotOutcome>,
  ): void {
    if (!this.#init.capabilities.failedSnapshotLeavesHole) return
    const takeNow = (): Promise<boolean> => this.#takeAmidWrites(subject)
    const take = (isRequired: boolean): Promise<SnapshotOutcome> =>
      exclusively(async () => signal.aborted || (await this.#betweenViews(subject, isRequired, takeNow)))
    const heldAfter = (): number | undefined => this.#init.heldAfter?.(subject.name)
    const receive = async (): Promise<true> => {
      await syncReceived(subject.directory)
      if (await snapshotOverStaleLog(subject.directory)) this.#init.onStaleLog?.(subject.name)
      return true
    }
    const sync = (): Promise<unknown> => exclusively(async () => signal.aborted || receive()).catch(() => undefined)
    watchSnapshots(subject.directory, signal, () => void sync())
    void keepSnapshots({ ...this.#policy, ...subject, take, heldAfter, syncReceived: sync, signal })
  }

  /** Takes a snapshot, and aborts long reads that would block it. The aborted reads fail with a retryable error. */
  async #takeEndingReads(of: SnapshotOf): Promise<void> {
    const { capabilities, releaseFile } = this.#init
    const endReads = (): void => void releaseFile(replicaFiles(of.directory).database).catch(() => undefined)
    const timer = capabilities.snapshotWaitsForReads === true ? setInterval(endReads, READ_GRACE_MS) : undefined
    await takeSnapshot(of).finally(() => clearInterval(timer))
  }
}

/** Whether the voters changed after the snapshot on disk. rqlite 10 silently skips an incremental snapshot if only voters changed (empty WAL). */
const hasSkippedVoters = async (directory: string, { fsmIndex }: RaftView): Promise<boolean> => {
  const index = (await snapshotIndexOnDisk(directory)) ?? 0
  // Reading the log can fail while rqlited writes to it. To be safe, assume then that the voters have changed.
  return index < fsmIndex && hasConfigurationAfter(directory, index).catch(() => true)
}

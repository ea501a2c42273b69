import type { Logger } from '@dbcluster/protocol'
import type { RqliteCapabilities } from '../../binary/capabilities.js'
import type { RqliteClient } from '../../client/rqlite-client.js'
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
import { viewOf } from '../view-of.js'
import { freeLog, type LogBudget, logBudget } from './log-budget.js'
import { DEFAULT_SNAPSHOT_POLICY, keepSnapshots, type SnapshotOutcome, type SnapshotPolicy } from './snapshot-keeper.js'
import { checkRoomForSnapshot, type SnapshotOf, takeSnapshot } from './take-snapshot.js'

/**
 * Calls `take` when that ends no private view of a SQLite file, or after a short wait if the snapshot is required.
 * @returns whether it was called
 */
export type BetweenViews = (path: string, isRequired: boolean, take: () => Promise<void>) => Promise<boolean>

export interface SnapshotsInit {
  readonly capabilities: RqliteCapabilities
  readonly logger: Logger
  readonly policy: Partial<SnapshotPolicy> | undefined
  /** A snapshot must leave so much of the disk free. @default 16 MiB */
  readonly roomFloorBytes?: number
  /** Ends the reads of a SQLite file. */
  readonly releaseFile: (path: string) => Promise<unknown>
  /** @default there are no views */
  readonly betweenViews?: BetweenViews
  /** After which index the history still needs the entries of a replica. @default it needs none */
  readonly heldAfter?: (name: string) => number | undefined
  /** The disk has no room for the whole snapshot that must follow an interrupted one. A restart would undo that one instead. */
  readonly onStuck?: (name: string) => void
}

/** A replica that runs. */
export interface SnapshotSubject {
  readonly name: string
  readonly directory: string
  readonly client: RqliteClient
  /** Where its log ends, while it is known not to grow. */
  readonly restsAt?: () => number | undefined
  /** Whether its file has all that it has applied. A snapshot of another file would keep the fault for ever. @default it has */
  readonly prove?: () => Promise<boolean>
}

/** Entries that stay where a newcomer is about to join, and those from which on a log is worth shortening for it. */
const NEWCOMER = { trailingEntries: 128, worthFrom: 1_024 } as const

const STATUS_LIMIT_MS = 2_000

/** How long a read may hold up a snapshot that waits for it, and with that all writes. */
const READ_GRACE_MS = 1_000

/**
 * Whether no entry with data has followed the last change of members yet. Raft refuses a snapshot then, but by that time rqlited has
 * emptied its write-ahead log, so the next snapshot would have to hold the whole database.
 */
export const isChangeOfMembersLast = ({ fsmIndex, commitIndex }: RaftView): boolean => fsmIndex < commitIndex

/** The same, but exact: it reads the entries that are not applied yet. */
const isChangeOfMembersPending = async (directory: string, view: RaftView): Promise<boolean> =>
  view.fsmIndex < view.lastLogIndex && hasConfigurationAfter(directory, view.fsmIndex).catch(() => true)

/** The snapshots of a host's replicas. */
export class Snapshots {
  readonly #init: SnapshotsInit
  readonly #policy: Required<SnapshotPolicy>

  constructor(init: SnapshotsInit) {
    this.#init = init
    this.#policy = { ...DEFAULT_SNAPSHOT_POLICY, ...init.policy }
  }

  /**
   * Takes one now.
   * @param entriesMax keeps at most this many entries and the held ones, even if the budget allows more
   * @returns whether everything applied is in a snapshot then
   */
  take(subject: SnapshotSubject, entriesMax = Number.POSITIVE_INFINITY): Promise<boolean> {
    return this.#required(subject, () => this.#take(subject, entriesMax, isChangeOfMembersLast))
  }

  /** Takes one also while committed writes wait to be applied. @returns whether that succeeded */
  takeAmidWrites(subject: SnapshotSubject): Promise<boolean> {
    return this.#required(subject, () => this.#takeAmidWrites(subject))
  }

  /** Whether Raft would refuse one until the next command. */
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
    await this.#prepareWayBack(subject)
    if (betweenViews === undefined) return take()
    let outcome: SnapshotOutcome = 'postponed'
    await betweenViews(replicaFiles(subject.directory).database, isRequired, async () => {
      outcome = await take()
    })
    return outcome
  }

  /** A large copy takes a while, and new private views need not wait for it. If it fails, the snapshot reports that. */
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
    { name, directory, client, prove }: SnapshotSubject,
    entriesMax: number,
    mustWait: (view: RaftView) => boolean | Promise<boolean>,
  ): Promise<boolean> {
    const { capabilities, logger, onStuck, roomFloorBytes = FLOOR_BYTES } = this.#init
    try {
      const view = await client.status({ timeoutMs: STATUS_LIMIT_MS })
      if (await mustWait(view)) return false
      const budget = await this.#budget(name, directory)
      const trailingEntries = budget.heldEntries + Math.min(budget.trailingEntries, entriesMax)
      const of = { directory, client, capabilities, trailingEntries, prove }
      await checkRoomForSnapshot(directory, roomFloorBytes).catch(async (error: unknown) => {
        if ((await readMark(directory))?.wayBack !== undefined) onStuck?.(name)
        throw error
      })
      await this.#takeEndingReads(of)
      if (await hasSkippedVoters(directory, view)) await this.#takeEndingReads({ ...of, isWhole: true })
      return true
    } catch (error) {
      logger.warn('No snapshot was taken: the next start replays the log', { database: name, error: String(error) })
      return false
    }
  }

  /**
   * Takes a snapshot that leaves next to nothing of the log: a newcomer is sent the database as it is then, not all that led to
   * it. While it replays that, it knows only voters of long ago, and has no vote for those of today.
   */
  async takeForNewcomer(subject: SnapshotSubject): Promise<void> {
    const { lastLogIndex } = await subject.client.status()
    // Any cut will do. Held entries need a margin for the writes that arrive during the snapshot.
    const margin = Math.floor((this.#init.heldAfter?.(subject.name) ?? 0) / 2)
    const take = (): Promise<boolean> => this.take(subject, Math.max(NEWCOMER.trailingEntries, margin))
    if (lastLogIndex < NEWCOMER.worthFrom || !(await take())) return
    // The way back may have needed the whole log. A copy of the new snapshot needs none of it.
    if ((await LiveRaftLog.read(subject.directory, (log) => log.indexAt(0)).catch(() => 1)) > 1) return
    await this.#prepareWayBack(subject, true)
    await take()
  }

  /** Syncs what the process of a replica has left, and frees the space of its way back. */
  async afterStop({ name, directory }: SnapshotSubject): Promise<void> {
    await syncStopped(directory).catch((error: unknown) =>
      this.#init.logger.warn('The snapshot of a stopped replica was not synced', {
        database: name,
        error: String(error),
      }),
    )
  }

  /** Frees the space of the ways back that no snapshot needs at this moment. */
  freeWaysBack(replicas: Iterable<{ readonly spec: { readonly directory: string } }>): void {
    for (const { spec } of replicas) void dropCopy(spec.directory).catch(() => undefined)
  }

  /** Frees the log of a replica that has stopped, and whose snapshot is synced. */
  async freeLog(name: string, directory: string): Promise<void> {
    await freeLog(directory, this.#init.heldAfter?.(name)).catch((error: unknown) =>
      this.#init.logger.warn('The Raft log of a sleeping replica keeps its size', {
        database: name,
        error: String(error),
      }),
    )
  }

  /**
   * Takes them for as long as the replica runs, where rqlited is not to do so by itself.
   * @param inTurn lets nothing else be done with this replica meanwhile
   */
  keep(
    subject: SnapshotSubject,
    signal: AbortSignal,
    inTurn: (work: () => Promise<SnapshotOutcome>) => Promise<SnapshotOutcome>,
  ): void {
    if (!this.#init.capabilities.failedSnapshotLeavesHole) return
    const takeNow = (): Promise<boolean> => this.#takeAmidWrites(subject)
    const take = (isRequired: boolean): Promise<SnapshotOutcome> =>
      inTurn(async () => signal.aborted || (await this.#betweenViews(subject, isRequired, takeNow)))
    const heldAfter = (): number | undefined => this.#init.heldAfter?.(subject.name)
    const sync = (): Promise<unknown> =>
      inTurn(async () => signal.aborted || syncReceived(subject.directory).then(() => true)).catch(() => undefined)
    watchSnapshots(subject.directory, signal, () => void sync())
    void keepSnapshots({ ...this.#policy, ...subject, take, heldAfter, syncReceived: sync, signal })
  }

  /** Ends long reads where rqlited would wait for them. Their callers get an error that says to retry. */
  async #takeEndingReads(of: SnapshotOf): Promise<void> {
    const { capabilities, releaseFile } = this.#init
    const endReads = (): void => void releaseFile(replicaFiles(of.directory).database).catch(() => undefined)
    const timer = capabilities.snapshotWaitsForReads === true ? setInterval(endReads, READ_GRACE_MS) : undefined
    await takeSnapshot(of).finally(() => clearInterval(timer))
  }
}

/**
 * Whether rqlited took no snapshot although the voters have changed. Version 10 takes none while its write-ahead log is empty, unless
 * it must copy the whole database. A write would help too, but only the leader can write, and not while the database falls asleep.
 */
const hasSkippedVoters = async (directory: string, { fsmIndex }: RaftView): Promise<boolean> => {
  const index = (await snapshotIndexOnDisk(directory)) ?? 0
  // A log that changes while it is read may seem damaged.
  return index < fsmIndex && hasConfigurationAfter(directory, index).catch(() => true)
}

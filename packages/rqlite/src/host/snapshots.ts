import type { Logger } from '@dbcluster/protocol'
import type { RqliteCapabilities } from '../binary/capabilities.js'
import type { RqliteClient } from '../client/rqlite-client.js'
import type { RaftView } from '../client/types.js'
import { freeLog, logBudget } from './log-budget.js'
import { DEFAULT_SNAPSHOT_POLICY, keepSnapshots, type SnapshotPolicy } from './snapshot-keeper.js'
import { takeSnapshot } from './take-snapshot.js'

export interface SnapshotsInit {
  readonly capabilities: RqliteCapabilities
  readonly logger: Logger
  readonly policy: Partial<SnapshotPolicy> | undefined
}

/** A replica that runs. */
export interface SnapshotSubject {
  readonly name: string
  readonly directory: string
  readonly client: RqliteClient
}

/** Entries that stay where a newcomer is about to join, and those from which on a log is worth shortening for it. */
const NEWCOMER = { trailingEntries: 128, worthFrom: 1_024 } as const

const STATUS_LIMIT_MS = 2_000

/**
 * Whether no entry with data has followed the last change of members yet. Raft refuses a snapshot then, but by that time rqlited has
 * emptied its write-ahead log, so the next snapshot would have to hold the whole database.
 */
export const isChangeOfMembersLast = ({ fsmIndex, commitIndex }: RaftView): boolean => fsmIndex < commitIndex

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
   * @param entriesMax keeps no more of the log than this, even if the budget allows more
   * @returns whether everything applied is in a snapshot then
   */
  async take({ name, directory, client }: SnapshotSubject, entriesMax = Number.POSITIVE_INFINITY): Promise<boolean> {
    const { capabilities, logger } = this.#init
    try {
      const view = await client.status({ timeoutMs: STATUS_LIMIT_MS })
      if (isChangeOfMembersLast(view)) return false
      const { trailingEntries } = await logBudget(directory, this.#policy.logBytes)
      await takeSnapshot({ directory, client, capabilities, trailingEntries: Math.min(trailingEntries, entriesMax) })
      return true
    } catch (error) {
      logger.warn('No snapshot was taken: the next start replays the log', { database: name, error: String(error) })
      return false
    }
  }

  /**
   * Takes one that leaves next to nothing of the log: a newcomer is sent the database as it is then, not all that led to
   * it. While it replays that, it knows only voters of long ago, and has no vote for those of today.
   */
  async takeForNewcomer(subject: SnapshotSubject): Promise<void> {
    const { lastLogIndex } = await subject.client.status()
    if (lastLogIndex >= NEWCOMER.worthFrom) await this.take(subject, NEWCOMER.trailingEntries)
  }

  /** Frees the log of a replica that has stopped, and whose snapshot is synced. */
  async freeLog(name: string, directory: string): Promise<void> {
    await freeLog(directory).catch((error: unknown) =>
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
    inTurn: (work: () => Promise<boolean>) => Promise<boolean>,
  ): void {
    if (!this.#init.capabilities.failedSnapshotLeavesHole) return
    const take = (): Promise<boolean> => inTurn(async () => signal.aborted || (await this.take(subject)))
    void keepSnapshots({ ...this.#policy, ...subject, take, signal })
  }
}

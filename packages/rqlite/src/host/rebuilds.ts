import { BurstDetector, freeBytes, hasDamagedFrame } from '@dbcluster/base'
import { DbClusterError, type Logger } from '@dbcluster/protocol'
import { DAMAGED_FRAME, MENDED } from '../integrity/verified.js'
import type { RaftView } from '../internals/raft-view.js'
import { bytesOf, replicaFiles } from '../internals/replica-files.js'
import type { Verdict } from '../proof/verdict.js'
import { tellFailure } from './host-errors.js'
import type { Hosted } from './hosted.js'
import { FLOOR_BYTES, noRoom } from './room-watch.js'
import type { TaskQueues } from './task-queues.js'

export interface RebuildsComponents {
  readonly dataDir: string
  /** @default 16 MiB */
  readonly roomFloorBytes?: number
  readonly logger: Logger
  readonly tasks: TaskQueues
  readonly hosted: ReadonlyMap<string, Hosted>
  /** Kills a replica's process, so that it takes no snapshot as it stops. */
  readonly end: (name: string) => Promise<void>
}

/**
 * The rebuilds for failed writes that one replica gets. An error that returns after each rebuild has a cause that a rebuild does not
 * remove, for example an error of the application that the client did not recognize.
 */
const BUDGET = { rebuilds: 3, windowMs: 600_000 } as const
/** A follower that has waited this long for a claim is rebuilt. */
const DOUBT_MAX_MS = 15_000
/** A write that has failed with this much free space, or with the size of its database, has not failed for lack of space. */
const AMPLE_BYTES = 256 * 1024 * 1024

/** A replica that was stopped because it may lack a write, and has not been proved since. */
interface Suspect {
  /** The entry for which it has given up the leader's role. */
  readonly yieldedFor?: number | undefined
  /** The claims that it contradicts are those of a damaged leader. So it may replace them with its own. */
  readonly overrules?: boolean
}

/**
 * Stops replicas that may lack what their log has. The next start builds their SQLite file from the snapshot and the log. No snapshot
 * is taken of a file that is not proved, so that start repairs them.
 */
export class Rebuilds {
  readonly #components: RebuildsComponents
  readonly #spent = new Map<string, BurstDetector>()
  readonly #doubts = new WeakMap<Hosted, { readonly number: number | undefined; readonly sinceMs: number }>()
  readonly #suspects = new Map<string, Suspect>()

  constructor(components: RebuildsComponents) {
    this.#components = components
  }

  /** The disk is full. */
  onShort(freeBytes: number): void {
    const { dataDir, hosted, logger } = this.#components
    const about = { data_dir: dataDir, free_bytes: freeBytes, replicas: hosted.size }
    logger.error('The disk is full: replicas stop until there is free space', about)
    for (const replica of hosted.values()) this.#rebuild(replica, noRoom(dataDir))
  }

  /** Without snapshots, its log would fill the disk. The next start takes the way back, and a small snapshot is enough after that. */
  onSnapshotStuck(name: string): void {
    const replica = this.#components.hosted.get(name)
    if (replica === undefined || this.#isEnding(replica)) return
    const reason = 'a snapshot was interrupted, and the disk has no room for a whole one: the replica restarts'
    this.#rebuild(replica, new DbClusterError('DISK_FULL', reason))
  }

  /** Its log keeps it from following its leader. The next start drops that log. */
  onStaleLog(name: string): void {
    const replica = this.#components.hosted.get(name)
    if (replica === undefined || this.#isEnding(replica)) return
    const reason = 'a snapshot from the leader has replaced entries that were never committed: the replica restarts'
    this.#rebuild(replica, new DbClusterError('DATABASE_UNAVAILABLE', reason))
  }

  /** A statement has failed on this replica for lack of space, memory or descriptors, or on a bad disk. Others may have applied it. */
  onFault(replica: Hosted, error: DbClusterError): void {
    if (this.#isEnding(replica)) return
    const mayRebuild = this.#spend(replica.spec.database)
    const then = mayRebuild ? 'it is rebuilt' : 'rebuilding it did not help, and is not tried again for now'
    const about = { database: replica.spec.database, error: error.message }
    this.#components.logger.error(`A replica could not carry out a statement: ${then}`, about)
    if (mayRebuild) this.#rebuild(replica, error)
  }

  /** Its proof has failed. @param leads whether it gives up the leader's role for that */
  onUnproved(replica: Hosted, { differs, doubts }: Verdict, leads = false): void {
    if (this.#isEnding(replica)) return
    const { database } = replica.spec
    const finding = differs
      ? 'a write did not do the same as at the leader'
      : 'its last write has failed, and no leader has confirmed that'
    this.#components.logger.error('A replica may lack a write: it is rebuilt from its log', { database, finding })
    // A replay has not helped, so the leader may be the one that is wrong.
    const details = { disputes: this.isSuspect(database) }
    if (leads) this.#suspects.set(database, { yieldedFor: doubts[0] })
    const message = `the replica may lack a write: ${finding}`
    this.#rebuild(replica, new DbClusterError('DATABASE_UNAVAILABLE', message, { details }))
  }

  /** Notes before a start whether the replica may overrule the claims in its log. That ends when it is proved. */
  onStart(name: string, overrules: boolean): void {
    const suspect = this.#suspects.get(name)
    if (overrules || suspect !== undefined) this.#suspects.set(name, { ...suspect, overrules })
  }

  /** Whether the write-ahead log of a replica is sound. If not, the replica is rebuilt. @throws Error if the log cannot be read */
  async verifyLog(replica: Hosted): Promise<boolean> {
    const { database, directory } = replica.spec
    if (!(await hasDamagedFrame(replicaFiles(directory).wal))) return true
    if (this.#isEnding(replica)) return false
    // Without snapshots, the log would fill the disk. A comparison of the replicas finds what gets through.
    if (!this.#spend(database)) return true
    this.#components.logger.warn(MENDED, { database, finding: DAMAGED_FRAME })
    this.#rebuild(replica, new DbClusterError('DATABASE_UNAVAILABLE', `${DAMAGED_FRAME}: the replica restarts`))
    return false
  }

  /** Whether the file of a replica has all that it has applied. If its proof fails, it is rebuilt. Never rejects. */
  async prove(replica: Hosted, known?: RaftView): Promise<boolean> {
    const miss = await replica.proof.findMiss(known).catch(() => null)
    // Only a leader can send a new claim. A follower waits for it.
    if (miss?.differs && this.#overrules(replica)) await replica.proof.settle().catch(() => undefined)
    if (miss && this.#isFinal(replica, miss)) this.onUnproved(replica, miss)
    if (miss !== undefined || replica.condemned.signal.aborted) return false
    if (!replica.end.signal.aborted && replica.process.state.phase === 'ready')
      this.#suspects.delete(replica.spec.database)
    return true
  }

  /** Whether the replica must be proved before it counts as ready. */
  isSuspect(name: string): boolean {
    return this.#suspects.has(name)
  }

  /**
   * Whether a new leader may declare that a write has failed everywhere. It first gives up its role once, so that a replica that has
   * the write can take it. And the write must have failed again in a new process, on a disk with room for it. A leader whose file
   * differs needs that room too, and the permission to overrule.
   */
  async mayAccept(replica: Hosted, { differs, doubts }: Verdict): Promise<boolean> {
    const { dataDir, logger, roomFloorBytes = FLOOR_BYTES } = this.#components
    const hasYielded = !differs && this.#suspects.get(replica.spec.database)?.yieldedFor === doubts[0]
    if (this.#isEnding(replica) || !(hasYielded || this.#overrules(replica))) return false
    const needed_bytes = 2 * roomFloorBytes + Math.min(AMPLE_BYTES, bytesOf(replica.file))
    const free_bytes = await freeBytes(dataDir)
    if (free_bytes >= needed_bytes) return true
    const about = { database: replica.spec.database, data_dir: dataDir, free_bytes, needed_bytes }
    logger.error('A write may have failed for lack of space: the replica serves when its disk has more', about)
    return false
  }

  /** Drops what is known of a database that is no longer here. */
  forget(name: string): void {
    this.#spent.delete(name)
    this.#suspects.delete(name)
  }

  /** Takes one rebuild from the budget of a database. @returns whether one was left */
  #spend(name: string): boolean {
    const spent = this.#spent.get(name) ?? new BurstDetector(BUDGET.rebuilds, BUDGET.windowMs)
    this.#spent.set(name, spent)
    const isLeft = !spent.isBurst(performance.now())
    if (isLeft) spent.record(performance.now())
    return isLeft
  }

  /** A doubt ends with the leader's claim, and the leader may take much longer for a write than this replica. */
  #isFinal(replica: Hosted, { differs, doubts: [number] }: Verdict): boolean {
    const known = this.#doubts.get(replica)
    if (known === undefined || known.number !== number)
      this.#doubts.set(replica, { number, sinceMs: performance.now() })
    if (differs && !this.#overrules(replica)) return true
    return known !== undefined && known.number === number && performance.now() - known.sinceMs >= DOUBT_MAX_MS
  }

  #overrules({ spec }: Hosted): boolean {
    return this.#suspects.get(spec.database)?.overrules === true
  }

  #isEnding(replica: Hosted): boolean {
    return replica.end.signal.aborted || replica.condemned.signal.aborted
  }

  #rebuild(replica: Hosted, reason: DbClusterError): void {
    const { logger, tasks, end } = this.#components
    const { database } = replica.spec
    replica.condemned.abort()
    this.#suspects.set(database, this.#suspects.get(database) ?? {})
    const stop = async (): Promise<void> => {
      if (replica.end.signal.aborted) return
      await end(database)
      tellFailure(replica.listener)(reason)
    }
    tasks.queue(database, stop).catch((error: unknown) => {
      logger.error('A replica could not be stopped', { database, error: String(error) })
    })
  }
}

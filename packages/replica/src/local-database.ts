import { type Deadline, monotonicMs } from '@dbcluster/base'
import type { Consistency, DbClusterError } from '@dbcluster/protocol'
import { outcomeOf, type RqliteResult, type RqliteStatement } from '@dbcluster/rqlite'
import { Changes } from './changes.js'
import type { DatabaseComponents } from './components.js'
import type { Notebook } from './entries/notebook.js'
import { SizeWatch } from './entries/size-limit.js'
import type { Layout } from './entries/write-units.js'
import { mustWake } from './executor/executor-target.js'
import { type LeasedTarget, rqlitedTarget, type WriteCall, type WriteTarget } from './executor/write-target.js'
import { notRunning, writeFailure } from './failures.js'
import { Fence } from './fence.js'
import { type FileTask, FileTasks } from './file-tasks.js'
import type { SleeperFiles } from './integrity.js'
import { type LeaseHolder, LeaseHolders } from './leases/lease-holders.js'
import { type HeldLease, LEASE_MS, type ReadLease } from './leases/read-lease.js'
import { ReplicaLeases } from './leases/replica-leases.js'
import { RunningReplica } from './leases/running-replica.js'
import type { SleepProofs } from './leases/sleep-proofs.js'
import { type SleepingLease, SleepingReplica } from './leases/sleeping-replica.js'
import type { StandingLeases } from './leases/standing-leases.js'
import { SchemaCache } from './lookups/schema-cache.js'
import { checkWritable } from './restrictions.js'
import { type Seal, sealOf } from './rewrite/seal.js'
import { type SharedWrites, WrittenReplica } from './shared-log/written-replica.js'
import type { CommitSlots } from './writes/commit-slots.js'
import { WriteQueue } from './writes/write-queue.js'

/** How a request with writes is sent. */
export interface CommitOptions extends Pick<WriteCall, 'transaction' | 'returnsRows' | 'proof' | 'writes'> {
  readonly deadline: Deadline
  /** Given rqlited's results, returns true if the request left all data unchanged. @default true only after a rollback */
  readonly changesNothing?: (results: readonly RqliteResult[]) => boolean
}

/** What all databases of a node share. */
interface Shared extends SharedWrites {
  readonly notebook: Notebook
  readonly leases: StandingLeases
  readonly commits: CommitSlots
  readonly files: SleeperFiles
  readonly proofs: SleepProofs
}

/**
 * Gives access to this node's replica of one database, awake or asleep. Clients' reads need a {@link lease}, and their writes go through
 * {@link commit}. Internal work, such as backups and the check for missed writes, can bypass this class.
 */
export class LocalDatabase {
  /** The database's internal name, which includes the app prefix: `myapp_users`. */
  readonly name: string
  /** The path of the replica's SQLite file. */
  readonly path: string
  readonly leases: ReplicaLeases
  readonly sleeping: SleepingReplica
  readonly written: WrittenReplica
  readonly tasks: FileTasks
  /** Orders the clients' writes, and combines small ones into one {@link commit}. */
  readonly queue: WriteQueue
  /** The time of the network. Writes take their time from it, because SQL can delete rows by their age. */
  readonly time: DatabaseComponents['time']
  readonly fence: Fence
  readonly changes = new Changes()
  readonly schema = new SchemaCache()
  readonly size = new SizeWatch()
  /**
   * Until this time (`monotonicMs`), new transactions distrust private views, and get the results of their writes from rqlited.
   * The time is set whenever a view and rqlited disagree about the result of a write.
   */
  distrustsViewsUntilMs = 0

  readonly #components: DatabaseComponents
  readonly #notebook: Notebook
  readonly #processes: LeaseHolders
  #running: RunningReplica | undefined
  #release = new AbortController()
  #revocations = 0
  /** Whether rqlited has run, so that a writer may depend on this object. */
  #hasRun = false

  constructor(components: DatabaseComponents, name: string, shared: Shared) {
    const { notebook, leases, commits, files, proofs } = shared
    this.name = name
    this.path = components.replicas.file(name)
    this.#components = components
    this.#notebook = notebook
    this.time = components.time
    this.leases = new ReplicaLeases(components, name, leases)
    const { coordinator } = components
    this.sleeping = new SleepingReplica({ coordinator, files, proofs, standing: this.leases.standing }, name)
    this.written = new WrittenReplica({ ...components, ...shared, leases: this.leases, sleeping: this.sleeping }, name)
    this.tasks = new FileTasks(
      () => coordinator.ownReplica(name).stopped,
      () => shared.logs.isUsed,
    )
    this.fence = new Fence(coordinator, name)
    this.queue = new WriteQueue(this, { run: (commit) => (this.running ? commits.run(commit) : commit()) })
    this.#processes = new LeaseHolders(this.path)
  }

  /** The replica, if its rqlited runs. */
  get running(): RunningReplica | undefined {
    const hosted = this.#components.replicas.get(this.name)
    const known = this.#running
    known?.checkTerm()
    if (known !== undefined && hosted !== undefined && known.hosted.incarnation === hosted.incarnation) return known
    this.#running = hosted && new RunningReplica(this.name, hosted)
    this.#hasRun ||= hosted !== undefined
    // End the lease if rqlited has stopped or restarted. The file was verified as up to date only for the previous rqlited process.
    if (known !== undefined) this.leases.standing.end()
    return this.#running
  }

  /** Where writes go now, if this node can take them. */
  get target(): LeasedTarget | undefined {
    const { running } = this
    return running === undefined ? this.written.target : rqlitedTarget(running, this.leases)
  }

  /** The seal: a mark that keeps a database empty until an import replaces it. @throws DbClusterError `NOT_REPLICA` unless the replica runs */
  get seal(): Seal {
    return sealOf(this.#components.coordinator, this.name, this.requireTarget())
  }

  /** The form and the time of the next entry of the Raft log. */
  layout(): Layout {
    return { proves: this.target?.proves === true, nowMs: this.time.nowMs() }
  }

  /** Whether rqlited is running, or a task started by {@link whileAsleep} still uses the file. */
  get isInUse(): boolean {
    return !this.tasks.isEmpty || this.running !== undefined
  }

  /** Whether this object has only served reads of the sleeping file, and all of them have ended. */
  get wasOnlyRead(): boolean {
    return !this.#hasRun && !this.changes.isWatched && this.#components.gates.of(this.name).inFlight === 0
  }

  /** Returns the running replica. @throws DbClusterError `NOT_REPLICA` if its rqlited does not run on this node */
  requireRunning(): RunningReplica {
    return this.running ?? notRunning(this.name)
  }

  /** Returns the {@link target}. @throws DbClusterError `NOT_REPLICA` if there is none */
  requireTarget(): LeasedTarget {
    return this.target ?? notRunning(this.name)
  }

  /**
   * Gets permission to answer a client's read from the file. The replica may be the leader, a follower, or asleep.
   * @returns undefined if the leader's node has to answer, or if the database has to wake
   * @throws DbClusterError `NOT_REPLICA`, `NOT_LEADER`, `DATABASE_UNAVAILABLE`, `TIMEOUT`, `CANCELLED`
   */
  async lease(consistency: Consistency, deadline: Deadline): Promise<(ReadLease & HeldLease) | undefined> {
    const released = this.#release.signal
    if (this.#components.gates.isClosed(this.name)) {
      if (consistency === 'none' || !this.written.isInUse) return deadline.wait(this.#sleepingLease(consistency))
      const lease = await this.written.lease(consistency, deadline)
      return lease && { released, ...lease }
    }
    const replica = this.requireRunning()
    let lease: ReadLease | undefined
    if (consistency === 'weak') lease = await this.leases.awake(replica, deadline)
    else if (consistency === 'none') lease = await this.leases.stale(replica, deadline)
    else if (!replica.follows) lease = await replica.provenLease(deadline)
    return lease && { released, ...lease }
  }

  /**
   * Gets permission for a read that belongs to a write or to an open transaction. The replica must be running and be the leader.
   * @throws DbClusterError as {@link lease} does
   */
  async leaseForWrite(consistency: 'weak' | 'strong', deadline: Deadline): Promise<HeldLease> {
    const released = this.#release.signal
    if (this.running === undefined && this.target !== undefined) {
      const lease = await this.written.lease(consistency, deadline)
      if (lease === undefined) throw mustWake('replicas')
      return { file: lease.file, released }
    }
    const replica = this.requireRunning()
    const isLeased = consistency === 'weak' && (await this.leases.forWrite(replica, deadline))
    return { file: isLeased ? replica.writerFile() : (await replica.provenLease(deadline)).file, released }
  }

  /**
   * Sends write statements to rqlited as one Raft log entry. Every client write goes through this method.
   * For a transaction, an error in any result means that nothing was applied.
   * @throws DbClusterError `OUTCOME_UNKNOWN` if the writes may have been applied; `RESULT_TOO_LARGE` after they were applied; `DATABASE_READ_ONLY`
   */
  commit(statements: readonly RqliteStatement[], options: CommitOptions): Promise<readonly RqliteResult[]> {
    return this.leases.standing.write(async () => {
      const { deadline } = options
      const target = this.requireTarget()
      await target.beforeCommit(deadline)
      deadline.check()
      const record = this.#components.coordinator.database(this.name)
      checkWritable(record)
      this.fence.check(record)
      this.fence.passing += 1
      try {
        const results = await this.#send(target, statements, options)
        if (!isRolledBack(results, options)) await target.afterCommit(deadline)
        return results
      } catch (error) {
        // `RESULT_TOO_LARGE` tells the client that the write was applied. Every such acknowledgement requires a valid writer's lease.
        if ((error as DbClusterError).code === 'RESULT_TOO_LARGE') await target.afterCommit(deadline)
        throw error
      } finally {
        this.fence.passing -= 1
      }
    })
  }

  /**
   * Gets a read {@link lease} on behalf of another process of this node.
   * @param holder the process to notify of a revocation. Required for a lease that can be extended, and for any lease on a follower
   */
  async lend(consistency: Consistency, deadline: Deadline, holder?: LeaseHolder): Promise<ReadLease | undefined> {
    const revocations = this.#revocations
    const lease = await this.lease(consistency, deadline)
    if (lease === undefined || lease.released.aborted || revocations !== this.#revocations) return undefined
    const { role, file, term, epochs } = lease
    const lent = { role, file, term, untilMs: Math.min(lease.untilMs, monotonicMs() + LEASE_MS) }
    if (holder === undefined) return role === 'follower' ? undefined : lent
    this.#processes.add(holder)
    return epochs === undefined ? lent : { epochs, ...lent }
  }

  /** Revokes the serving processes' leases on the file. @returns a promise that resolves once no process uses a lease, or undefined if no wait is needed */
  revoke(): Promise<unknown> | undefined {
    this.#revocations += 1
    this.changes.announce()
    return this.#processes.revoke()
  }

  /**
   * Runs a task in which another process uses the sleeping database's file. A wake aborts it, and discards its result or error.
   * @returns the task's result, or undefined if no lease is available or the database began to wake
   */
  whileAsleep<T>(consistency: 'none' | 'strong', task: FileTask<T>): Promise<T | undefined> {
    const needsWriter = (): boolean => consistency === 'strong' && this.written.isInUse
    const lease = () =>
      needsWriter() ? this.written.provenFile(this.#release.signal) : this.#sleepingLease(consistency)
    return this.tasks.run(lease, task)
  }

  /** Ends all leases, and waits for the tasks that still use the file. Call this before rqlited opens, closes or replaces the file. */
  async release(): Promise<void> {
    this.#release.abort()
    this.#release = new AbortController()
    this.leases.standing.end()
    this.schema.clear()
    this.changes.announce()
    await this.tasks.end()
  }

  async #send(
    target: WriteTarget,
    statements: readonly RqliteStatement[],
    options: CommitOptions,
  ): Promise<readonly RqliteResult[]> {
    const { deadline, transaction = false, returnsRows = false, writes, proof } = options
    const timeoutMs = Math.max(1, Math.ceil(deadline.leftMs()))
    const call = { transaction, returnsRows, proof, writes, signal: deadline.signal, timeoutMs }
    let hasSucceeded = false
    this.changes.openWrites += 1
    try {
      const results = await (writes !== undefined && this.#components.keepsHistory
        ? this.#notebook.send(statements, writes, (noted) => target.execute(noted, call))
        : target.execute(statements, call))
      hasSucceeded = true
      if (!isRolledBack(results, options) && options.changesNothing?.(results) !== true) this.changes.effects += 1
      return results
    } catch (error) {
      this.changes.effects += 1
      if (outcomeOf(error) === 'unknown') this.changes.unknownAtMs = monotonicMs()
      throw writeFailure(error, deadline, transaction)
    } finally {
      this.changes.openWrites -= 1
      this.leases.policy.onWritten(hasSucceeded)
      this.changes.isUnsettled ||= !hasSucceeded
      this.changes.announce()
    }
  }

  async #sleepingLease(
    consistency: Consistency,
  ): Promise<(SleepingLease & { readonly released: AbortSignal }) | undefined> {
    const { stopped } = this.#components.coordinator.ownReplica(this.name)
    if (stopped !== undefined && (await this.sleeping.open()) === undefined) return undefined
    const released = this.#release.signal
    const lease = await this.sleeping.lease(consistency)
    return lease === undefined || released.aborted ? undefined : { released, ...lease }
  }
}

const isRolledBack = (results: readonly RqliteResult[], { transaction }: CommitOptions): boolean =>
  transaction === true && results.at(-1)?.error !== undefined

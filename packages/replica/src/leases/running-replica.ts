import { type Deadline, monotonicMs } from '@dbcluster/base'
import { DbClusterError, splitInternalName, toDbClusterError } from '@dbcluster/protocol'
import type { DatabaseFile } from '@dbcluster/reader'
import type { HostedReplica, RaftView, RqliteClient } from '@dbcluster/rqlite'
import type { ReadLease } from './read-lease.js'

/** An rqlited that does not report its status within this time counts as unavailable. */
const POLL_LIMIT_MS = 2_000
/** How long each read waits for a newly started replica to apply its log. After this time, the read goes to another replica. */
const CATCH_UP_LIMIT_MS = 2_000
/** The time limit of a read through Raft. After a timeout, the next caller starts a new read. */
const BARRIER_LIMIT_MS = 10_000
const RECENT_MS = 100

/** A Raft status report from rqlited. */
export interface View {
  readonly raft: RaftView
  /** When the node requested this report, on the `monotonicMs` clock. */
  readonly requestedAtMs: number
}

/** What this node knows about one rqlited process of a replica: which replica leads, and whether the local file is up to date. */
export class RunningReplica {
  readonly hosted: HostedReplica
  readonly #name: string
  #file: DatabaseFile
  #fileRenewedMs = 0
  #view: View | undefined
  #polling: Promise<View> | undefined
  /** The latest read through Raft. New callers of {@link readBarrier} cannot share this read, because it may predate writes that they must see. */
  #barrier: Promise<unknown> | undefined
  #nextBarrier: Promise<void> | undefined
  #hasCaughtUp = false
  #catchingUp: Promise<boolean> | undefined

  constructor(name: string, hosted: HostedReplica) {
    this.hosted = hosted
    this.#name = name
    this.#file = { path: hosted.file, run: hosted.incarnation, tenant: splitInternalName(name).app }
  }

  get client(): RqliteClient {
    return this.hosted.client
  }

  /** The replica's file. The getter returns a new object whenever the file may have changed. */
  get file(): DatabaseFile {
    return this.#file
  }

  /** The last Raft status that rqlited reported, however old it is. */
  get lastView(): View | undefined {
    return this.#view
  }

  /** Whether the last Raft status named another replica as the leader. */
  get follows(): boolean {
    return this.#view?.raft.isLeader === false && this.#view.raft.leaderId !== undefined
  }

  /** Whether rqlited is known to have applied all writes that were committed before its process started. See {@link catchUp}. */
  get hasCaughtUp(): boolean {
    this.#hasCaughtUp ||= this.hosted.leadership?.isReady === true
    return this.#hasCaughtUp
  }

  /** Returns the last known leader's Raft id. If a request sent there is refused because the leader has changed, call {@link forget}. */
  async leaderId(deadline: Deadline): Promise<string | undefined> {
    return this.#view?.raft.leaderId ?? (await this.viewNow(deadline))?.raft.leaderId
  }

  /** A Raft status that is at most {@link RECENT_MS} old; undefined while rqlited starts or stops. */
  viewNow(deadline: Deadline): Promise<View | undefined> {
    return deadline.wait(this.#recentView()).catch(() => undefined)
  }

  /** Counts served requests, so that a leader can follow its load. @param enteredAt the node that the clients have reached, if not this one */
  countLoad(requests: number, enteredAt?: string): void {
    if (!this.follows) this.hosted.leadership?.countRequest(enteredAt, requests)
  }

  /** Drops the cached Raft status. Call it when the status may be wrong. */
  forget(): void {
    this.#view = undefined
  }

  /** Drops the cached Raft status if it is older than the last election, or if the leader may have stepped down without one. */
  checkTerm(): void {
    if ((this.#view?.raft.term ?? 0) < (this.hosted.leadership?.term ?? 0)) this.forget()
    if (this.#view?.raft.isLeader && this.hosted.leadership?.mayBeDeposed) this.forget()
  }

  /**
   * Returns the file for reads that prepare a write, such as a schema lookup.
   * Also marks the file as changed, at most once per {@link RECENT_MS}. Otherwise, a write with an unknown outcome could go unnoticed.
   */
  writerFile(): DatabaseFile {
    const nowMs = monotonicMs()
    if (nowMs - this.#fileRenewedMs < RECENT_MS) return this.#file
    this.#fileRenewedMs = nowMs
    return this.renewFile()
  }

  /** Returns a Raft status that is at most {@link RECENT_MS} old. Its list of voters may be older. @throws DbClusterError `DATABASE_UNAVAILABLE` */
  async recentRaft(): Promise<RaftView> {
    return (await this.#recentView()).raft
  }

  /** Requests the current Raft status from rqlited, without using the cache. @throws DbClusterError `DATABASE_UNAVAILABLE` */
  async presentRaft(): Promise<RaftView> {
    return (await this.#requestView()).raft
  }

  /** Proves that this replica leads, as {@link readBarrier} does. @returns the Raft status after the barrier */
  async proveLeadership(): Promise<RaftView> {
    await this.#barrierOnly()
    const raft = await this.presentRaft()
    await this.#settle(raft)
    return raft
  }

  /** Returns a `strong` lease. It covers only reads that arrived before this call. @throws DbClusterError `TIMEOUT`, or as {@link readBarrier} does */
  async provenLease(deadline: Deadline): Promise<ReadLease> {
    const untilMs = monotonicMs()
    await deadline.wait(this.readBarrier())
    return { role: 'leader', file: this.#file, term: this.#view?.raft.term ?? 0, untilMs }
  }

  /** A lease for reads with the consistency `none`. @throws DbClusterError `DATABASE_UNAVAILABLE`, `TIMEOUT` */
  async staleLease(deadline: Deadline): Promise<ReadLease> {
    if (this.#hasCaughtUp || (await deadline.wait(this.catchUp())))
      return { role: 'stale', file: this.renewFile(), term: 0, untilMs: monotonicMs() }
    const message = `the replica of ${this.#name} on this node has not applied its log yet`
    throw new DbClusterError('DATABASE_UNAVAILABLE', message, {
      hint: 'it has just started, and needs a leader for that; the other replicas are tried meanwhile',
    })
  }

  /** Replaces `file` with a new object, which tells the reader that the file may have changed. Call this after a possible commit or Raft snapshot. */
  renewFile(): DatabaseFile {
    this.#file = { ...this.#file }
    return this.#file
  }

  /**
   * Waits briefly for rqlited to apply all writes that were committed before its process started. Resolves to true on success, and never rejects.
   * Until rqlited has caught up, the file is empty or contains only the last snapshot, so a read could return outdated rows.
   */
  catchUp(): Promise<boolean> {
    if (this.hasCaughtUp) return Promise.resolve(true)
    this.#catchingUp ??= this.#awaitReady()
    return this.#catchingUp
  }

  /**
   * Sends a read through Raft, to prove that this replica is the leader and has applied every acknowledged write.
   * Concurrent callers share one read. They never join a read in progress, because it may miss the newest writes.
   * @throws DbClusterError `NOT_LEADER`, `DATABASE_UNAVAILABLE`, or any other error of the read
   */
  async readBarrier(): Promise<void> {
    await this.#barrierOnly()
    await this.#settle()
  }

  /** The index up to which this leader has applied its log. It includes every write acknowledged before the call. */
  async appliedIndex(): Promise<number> {
    await this.readBarrier()
    return (await this.client.status({ timeoutMs: POLL_LIMIT_MS })).fsmIndex
  }

  async #recentView(): Promise<View> {
    const oldestMs = monotonicMs() - RECENT_MS
    let view = this.#view
    // Loop, because `#poll` may return the result of a request that began before `oldestMs`.
    while (view === undefined || view.requestedAtMs <= oldestMs) view = await this.#poll()
    return view
  }

  /** Requests the Raft status, unless the elections know it. The request ignores the caller's deadline, because concurrent callers share the same request. */
  #poll(): Promise<View> {
    this.#polling ??= this.#requestView(this.hosted.leadership?.knownView).finally(() => {
      this.#polling = undefined
    })
    return this.#polling
  }

  async #requestView(known?: RaftView): Promise<View> {
    try {
      const requestedAtMs = monotonicMs()
      const raft = known ?? (await this.client.status({ timeoutMs: POLL_LIMIT_MS }))
      this.#view = { raft, requestedAtMs }
      this.renewFile()
      return this.#view
    } catch (thrown) {
      throw this.#unavailable(thrown)
    }
  }

  async #awaitReady(): Promise<boolean> {
    this.#hasCaughtUp = await this.client.ready({ timeoutMs: CATCH_UP_LIMIT_MS }).catch(() => false)
    this.#catchingUp = undefined
    return this.#hasCaughtUp
  }

  #barrierOnly(): Promise<void> {
    this.#nextBarrier ??= this.#runBarrier()
    return this.#nextBarrier
  }

  /** Checks that no committed write is missing from the local file. It verifies the proof, a checksum that each write updates. */
  async #settle(view?: RaftView): Promise<void> {
    await this.hosted.proof?.settle(view).catch((thrown: unknown) => Promise.reject(this.#unavailable(thrown)))
  }

  async #runBarrier(): Promise<void> {
    await this.#barrier?.catch(() => undefined)
    this.#nextBarrier = undefined
    try {
      this.#barrier = this.client.readThroughRaft({ forward: false, timeoutMs: BARRIER_LIMIT_MS })
      await this.#barrier
      this.renewFile()
    } catch (thrown) {
      throw this.#unavailable(thrown)
    }
  }

  /** Turns the timeout of a request to rqlited into `DATABASE_UNAVAILABLE`, because the caller still has time to try another replica. */
  #unavailable(thrown: unknown): DbClusterError {
    const error = toDbClusterError(thrown)
    // Treat `INTERNAL` like a timeout. It occurs when rqlited has just started and has no status to report yet.
    if (error.code !== 'TIMEOUT' && error.code !== 'INTERNAL') return error
    return new DbClusterError('DATABASE_UNAVAILABLE', `the replica of ${this.#name} on this node does not answer`, {
      hint: 'it may be starting or overloaded; the other replicas are tried meanwhile',
      cause: error,
    })
  }
}

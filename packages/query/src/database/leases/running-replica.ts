import { type Deadline, monotonicMs } from '@dbcluster/base'
import { DbClusterError, splitInternalName, toDbClusterError } from '@dbcluster/protocol'
import type { DatabaseFile } from '@dbcluster/reader'
import type { HostedReplica, RaftView, RqliteClient } from '@dbcluster/rqlite'
import { LEASE_MS, type ReadLease } from './read-lease.js'

/** A process that does not report its status within this time counts as unavailable. */
const POLL_LIMIT_MS = 2_000
/** A replica that takes longer to apply its log leaves the read to the others. The next read checks again. */
const CATCH_UP_LIMIT_MS = 2_000
/** A read through Raft that takes longer fails. The next caller starts another one. */
const BARRIER_LIMIT_MS = 10_000
/** Time for a leader whose node is gone to answer. A live one takes milliseconds. */
const ORPHAN_LIMIT_MS = 1_000

/** What rqlited reported about Raft. Times are by `monotonicMs`. */
export interface View {
  readonly raft: RaftView
  /** When the node requested the last confirmation of it. */
  readonly requestedAtMs: number
  /** When the node first saw this term and role. */
  readonly sinceMs: number
}

/** What this node knows about one run of a replica's rqlited: who leads, and whether its file is up to date. */
export class RunningReplica {
  readonly hosted: HostedReplica
  readonly #name: string
  #file: DatabaseFile
  #fileRenewedMs = 0
  #view: View | undefined
  #polling: Promise<View> | undefined
  /** The term in which a read barrier has shown that this process has applied every acknowledged write. */
  #appliedInTerm: number | undefined
  /** The barrier in progress, and the next one: a barrier must start after all callers that share it. */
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

  /** It is a new object whenever the file may have changed. */
  get file(): DatabaseFile {
    return this.#file
  }

  /** The last view, however old. */
  get lastView(): View | undefined {
    return this.#view
  }

  /** Whether another replica led when this one last reported. */
  get follows(): boolean {
    return this.#view?.raft.isLeader === false && this.#view.raft.leaderId !== undefined
  }

  /** Whether {@link catchUp} has succeeded. */
  get hasCaughtUp(): boolean {
    this.#hasCaughtUp ||= this.hosted.leadership?.isReady === true
    return this.#hasCaughtUp
  }

  /**
   * The Raft id of the leader, as this replica last knew it. It need not be fresh: a node that is wrongly taken for the leader's does
   * nothing and says so, and the caller then calls {@link forget}.
   */
  async leaderId(deadline: Deadline): Promise<string | undefined> {
    return this.#view?.raft.leaderId ?? (await this.viewNow(deadline))?.raft.leaderId
  }

  /** A view that is at most {@link LEASE_MS} old; undefined while the process starts or stops. */
  viewNow(deadline: Deadline): Promise<View | undefined> {
    return this.#freshView(deadline, 0).catch(() => undefined)
  }

  /** The view turned out to be wrong. */
  forget(): void {
    this.#view = undefined
  }

  /** Forgets a view from before the last election. */
  checkTerm(): void {
    if ((this.#view?.raft.term ?? 0) < (this.hosted.leadership?.term ?? 0)) this.forget()
  }

  /** The file for a write under a standing lease. A write without an outcome may change it at any time, so the object is renewed. */
  writerFile(): DatabaseFile {
    const nowMs = monotonicMs()
    if (nowMs - this.#fileRenewedMs < LEASE_MS) return this.#file
    this.#fileRenewedMs = nowMs
    return this.followerFile()
  }

  /**
   * A lease for `weak` reads, if this replica leads.
   * @param minLeftMs the lease lasts at least this long from the call
   * @throws DbClusterError `DATABASE_UNAVAILABLE`, `TIMEOUT`, and why the read barrier failed
   */
  async leaderLease(deadline: Deadline, minLeftMs = 0): Promise<ReadLease | undefined> {
    const { raft, requestedAtMs } = await this.#freshView(deadline, minLeftMs)
    if (!raft.isLeader) return undefined
    // A new leader may not have applied the whole log yet.
    if (this.#appliedInTerm !== raft.term) {
      await deadline.wait(this.readBarrier())
      this.#appliedInTerm = raft.term
    }
    return { role: 'leader', file: this.#file, term: raft.term, untilMs: requestedAtMs + LEASE_MS }
  }

  /** What rqlited reported at most {@link LEASE_MS} ago. The voters may be older. @throws DbClusterError `DATABASE_UNAVAILABLE` */
  async recentRaft(): Promise<RaftView> {
    return (await this.#freshView(undefined, 0)).raft
  }

  /** What rqlited reports after this call. @throws DbClusterError `DATABASE_UNAVAILABLE` */
  async presentRaft(): Promise<RaftView> {
    return (await this.#requestView()).raft
  }

  /** Sends a {@link readBarrier}. @returns what rqlited reports after it */
  async proveLeadership(): Promise<RaftView> {
    const term = this.#view?.raft.term
    await this.#barrierOnly()
    const raft = await this.presentRaft()
    await this.#settle(raft)
    if (raft.term === term) this.#appliedInTerm = term
    return raft
  }

  /** A lease for `strong` reads that arrived before this call. @throws DbClusterError as {@link readBarrier} does; `TIMEOUT` */
  async provenLease(deadline: Deadline): Promise<ReadLease> {
    const untilMs = monotonicMs()
    await deadline.wait(this.readBarrier())
    return { role: 'leader', file: this.#file, term: this.#view?.raft.term ?? 0, untilMs }
  }

  /** A lease for reads at the level `none`. @throws DbClusterError `DATABASE_UNAVAILABLE`, `TIMEOUT` */
  async staleLease(deadline: Deadline): Promise<ReadLease> {
    if (this.#hasCaughtUp || (await deadline.wait(this.catchUp())))
      return { role: 'stale', file: this.followerFile(), term: 0, untilMs: monotonicMs() }
    const message = `the replica of ${this.#name} on this node has not applied its log yet`
    throw new DbClusterError('DATABASE_UNAVAILABLE', message, {
      hint: 'it has just started, and needs a leader for that; the other replicas are tried meanwhile',
    })
  }

  /** A follower replaces its file when it installs a snapshot, without notice. A new object makes the reader check for that. */
  followerFile(): DatabaseFile {
    this.#file = { ...this.#file }
    return this.#file
  }

  /**
   * Whether the process has applied everything that was committed when it started. Until then its file holds the last snapshot or
   * nothing, so a read would go back in time. Never rejects.
   */
  catchUp(): Promise<boolean> {
    if (this.hasCaughtUp) return Promise.resolve(true)
    this.#catchingUp ??= this.#awaitReady()
    return this.#catchingUp
  }

  /**
   * Sends a read through Raft that starts after this call. It proves that this replica leads and has applied every acknowledged
   * write. Callers that wait at the same time share one.
   * @throws DbClusterError `NOT_LEADER`, `DATABASE_UNAVAILABLE`, and why it failed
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

  /**
   * Checks that this follower reaches a leader, before a request is sent that way. A write that is lost on the way has an unknown
   * outcome; a write that was never sent can be retried.
   * @throws DbClusterError `NO_LEADER`
   */
  async reachLeader(deadline: Deadline): Promise<void> {
    try {
      await this.client.readThroughRaft({ signal: deadline.signal, timeoutMs: ORPHAN_LIMIT_MS })
    } catch (cause) {
      deadline.check()
      const message = `the node of the leader of ${this.#name} can't be reached, nor can its rqlited`
      throw new DbClusterError('NO_LEADER', message, {
        hint: 'the remaining replicas are electing another leader',
        cause,
      })
    }
  }

  /**
   * Notes that a request through Raft has ended. The file may have changed, so leases get a new file object.
   * @param ledAtMs when it was sent, if it succeeded: that confirms the leadership as a poll does
   */
  appliedEntry(ledAtMs?: number): void {
    this.#file = { ...this.#file }
    const view = this.#view
    if (ledAtMs !== undefined && view?.raft.isLeader === true && view.requestedAtMs < ledAtMs)
      this.#view = { raft: view.raft, requestedAtMs: ledAtMs, sinceMs: view.sinceMs }
  }

  async #freshView(deadline: Deadline | undefined, minLeftMs: number): Promise<View> {
    const nowMs = monotonicMs()
    const leftMs = (view: View): number => view.requestedAtMs + LEASE_MS - nowMs
    let view = this.#view
    // A poll that is in progress may be too old already. The one after it is not.
    while (view === undefined || leftMs(view) <= minLeftMs) view = await (deadline?.wait(this.#poll()) ?? this.#poll())
    return view
  }

  /** One poll at a time. It belongs to no caller, so no caller's deadline ends it. */
  #poll(): Promise<View> {
    this.#polling ??= this.#requestView().finally(() => {
      this.#polling = undefined
    })
    return this.#polling
  }

  async #requestView(): Promise<View> {
    try {
      const requestedAtMs = monotonicMs()
      const last = this.#view
      const raft = await this.client.status({ timeoutMs: POLL_LIMIT_MS })
      const isSame = last?.raft.term === raft.term && last.raft.isLeader === raft.isLeader
      this.#view = { raft, requestedAtMs, sinceMs: isSame ? last.sinceMs : monotonicMs() }
      this.#file = { ...this.#file }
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

  /** To have applied an entry is not enough: its writes may have failed on this machine alone. */
  async #settle(view?: RaftView): Promise<void> {
    await this.hosted.proof?.settle(view).catch((thrown: unknown) => Promise.reject(this.#unavailable(thrown)))
  }

  async #runBarrier(): Promise<void> {
    await this.#barrier?.catch(() => undefined)
    this.#nextBarrier = undefined
    try {
      const sentAtMs = monotonicMs()
      this.#barrier = this.client.readThroughRaft({ forward: false, timeoutMs: BARRIER_LIMIT_MS })
      await this.#barrier
      this.appliedEntry(sentAtMs)
    } catch (thrown) {
      throw this.#unavailable(thrown)
    }
  }

  /** The time limit was this class's own. For the caller, whose time is not over, the replica is unavailable. */
  #unavailable(thrown: unknown): DbClusterError {
    const error = toDbClusterError(thrown)
    // A process that has just started answers before it has any state to report.
    if (error.code !== 'TIMEOUT' && error.code !== 'INTERNAL') return error
    return new DbClusterError('DATABASE_UNAVAILABLE', `the replica of ${this.#name} on this node does not answer`, {
      hint: 'it may be starting or overloaded; the other replicas are tried meanwhile',
      cause: error,
    })
  }
}

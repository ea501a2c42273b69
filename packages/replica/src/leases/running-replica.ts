import { type Deadline, monotonicMs } from '@dbcluster/base'
import { DbClusterError, splitInternalName, toDbClusterError } from '@dbcluster/protocol'
import type { DatabaseFile } from '@dbcluster/reader'
import type { HostedReplica, RaftView, RqliteClient } from '@dbcluster/rqlite'
import type { ReadLease } from './read-lease.js'

/** A process that does not report its status within this time counts as unavailable. */
const POLL_LIMIT_MS = 2_000
/** If the replica takes longer than this to apply its log, another replica serves the read. The next read checks again. */
const CATCH_UP_LIMIT_MS = 2_000
/** A read through Raft that takes longer fails. The next caller starts another one. */
const BARRIER_LIMIT_MS = 10_000
/** How long a report of rqlited counts as recent. */
const RECENT_MS = 100

/** What rqlited reported about Raft. Times are by `monotonicMs`. */
export interface View {
  readonly raft: RaftView
  /** When the node requested this report. */
  readonly requestedAtMs: number
}

/** What this node knows about one run of a replica's rqlited: who leads, and whether its file is up to date. */
export class RunningReplica {
  readonly hosted: HostedReplica
  readonly #name: string
  #file: DatabaseFile
  #fileRenewedMs = 0
  #view: View | undefined
  #polling: Promise<View> | undefined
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

  /** The replica's file. The getter returns a new object whenever the file may have changed. */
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

  /** The Raft id of the last known leader. A stale id is harmless: the wrong node refuses the request, and the caller then calls {@link forget}. */
  async leaderId(deadline: Deadline): Promise<string | undefined> {
    return this.#view?.raft.leaderId ?? (await this.viewNow(deadline))?.raft.leaderId
  }

  /** A view that is at most {@link RECENT_MS} old; undefined while the process starts or stops. */
  viewNow(deadline: Deadline): Promise<View | undefined> {
    return deadline.wait(this.#recentView()).catch(() => undefined)
  }

  /** Drops the cached view after it has proved wrong. */
  forget(): void {
    this.#view = undefined
  }

  /** Forgets a view from before the last election. */
  checkTerm(): void {
    if ((this.#view?.raft.term ?? 0) < (this.hosted.leadership?.term ?? 0)) this.forget()
  }

  /** The file for a write under a standing lease. The object is renewed regularly, because a write with an unknown outcome may change the file later. */
  writerFile(): DatabaseFile {
    const nowMs = monotonicMs()
    if (nowMs - this.#fileRenewedMs < RECENT_MS) return this.#file
    this.#fileRenewedMs = nowMs
    return this.renewFile()
  }

  /** What rqlited reported at most {@link RECENT_MS} ago. The voters may be older. @throws DbClusterError `DATABASE_UNAVAILABLE` */
  async recentRaft(): Promise<RaftView> {
    return (await this.#recentView()).raft
  }

  /** What rqlited reports after this call. @throws DbClusterError `DATABASE_UNAVAILABLE` */
  async presentRaft(): Promise<RaftView> {
    return (await this.#requestView()).raft
  }

  /** Sends a {@link readBarrier}. @returns what rqlited reports after it */
  async proveLeadership(): Promise<RaftView> {
    await this.#barrierOnly()
    const raft = await this.presentRaft()
    await this.#settle(raft)
    return raft
  }

  /** A lease for `strong` reads that arrived before this call. @throws DbClusterError as {@link readBarrier} does; `TIMEOUT` */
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

  /** Creates a new file object, which makes the reader check the file again. A commit or a follower's snapshot may have changed the file. */
  renewFile(): DatabaseFile {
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

  async #recentView(): Promise<View> {
    const oldestMs = monotonicMs() - RECENT_MS
    let view = this.#view
    // A poll in progress may have started too early. In that case the loop polls once more.
    while (view === undefined || view.requestedAtMs <= oldestMs) view = await this.#poll()
    return view
  }

  /** All callers share one poll, so no caller's deadline cancels it. */
  #poll(): Promise<View> {
    this.#polling ??= this.#requestView().finally(() => {
      this.#polling = undefined
    })
    return this.#polling
  }

  async #requestView(): Promise<View> {
    try {
      const requestedAtMs = monotonicMs()
      const raft = await this.client.status({ timeoutMs: POLL_LIMIT_MS })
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

  /** Checks the proof of the applied entries, because their writes may have failed on this machine alone. */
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

  /** Reports a timeout of this class as `DATABASE_UNAVAILABLE`, because the caller still has time to try another replica. */
  #unavailable(thrown: unknown): DbClusterError {
    const error = toDbClusterError(thrown)
    // `INTERNAL` counts too: an rqlited that has just started responds before it has any state to report.
    if (error.code !== 'TIMEOUT' && error.code !== 'INTERNAL') return error
    return new DbClusterError('DATABASE_UNAVAILABLE', `the replica of ${this.#name} on this node does not answer`, {
      hint: 'it may be starting or overloaded; the other replicas are tried meanwhile',
      cause: error,
    })
  }
}

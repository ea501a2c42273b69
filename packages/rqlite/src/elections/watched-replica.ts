import type { RaftReport } from '@dbcluster/protocol'
import type { RqliteClient } from '../client/rqlite-client.js'
import type { CallOptions } from '../client/types.js'
import type { RaftView } from '../internals/raft-view.js'
import { Following, hearsLeader } from './following.js'
import type { Leadership } from './leadership.js'
import { Leading, pauseAfterMs } from './leading.js'
import { LoadHistory } from './load-history.js'
import { RequestGuard } from './request-guard.js'
import { type Action, type Decision, type Other, QUIET_TIMEOUT_MS } from './situation.js'
import type { WatchedComponents, WatchedInit } from './watched-parts.js'

const NEVER = Number.NEGATIVE_INFINITY
/** The requests that have waited for an election go on within this time. */
const JUST_POLLED_MS = 100

/** What a node knows about one running replica. It feeds that to the replica's role, and pauses or resumes the process. */
export class WatchedReplica implements Leadership {
  readonly init: WatchedInit
  readonly guard: RequestGuard
  readonly load: LoadHistory
  readonly routine: WatchedComponents['routine']
  /** The client for everybody else. It resumes a paused process. */
  readonly client: RqliteClient
  report: RaftReport = { role: 'down', term: 0 }
  others: readonly Other[] = []
  voters: readonly string[] = []
  view: RaftView | undefined
  role: Following | Leading | undefined
  wantedAtMs = NEVER
  isCandidate = false
  isRetired = false
  isPaused = false
  rests = false
  readonly #node: WatchedComponents
  readonly #forwards = new Set<{ readonly peerId: string; readonly call: () => void }>()
  readonly #restWaiters: (() => void)[] = []
  #onDecided: (() => void) | undefined
  #launch = { count: 0, upAtMs: 0 }
  #viewAtMs = NEVER
  #polledAtMs = NEVER
  #resumedAtMs = NEVER
  #isDoubted = false
  #doubtedAtMs = NEVER
  #openPolls = 0

  constructor(init: WatchedInit, node: WatchedComponents) {
    this.init = init
    this.#node = node
    this.routine = node.routine
    this.load = new LoadHistory(node.peerId)
    const onDoubt = (): void => {
      this.#isDoubted = this.role instanceof Leading
      if (this.#isDoubted) this.#doubtedAtMs = node.nowMs()
      node.onChanged(this)
    }
    // A leader that ran until the node's next tick would cost half a write more.
    const idle = { idleMs: pauseAfterMs(node.times), onIdle: () => node.onChanged(this) }
    this.guard = new RequestGuard({ nowMs: node.nowMs, onUse: () => this.resume(), onDoubt, ...idle })
    this.client = this.guard.wrap(init.client, (options) => this.#status(options))
  }

  get term(): number {
    return this.view?.term ?? 0
  }

  get periodMs(): number {
    return this.#node.times.periodMs
  }

  get lostLeader(): string | undefined {
    return this.#hasLeader()
      ? undefined
      : this.others.find(({ contact, report }) => contact !== 'heard' && report.role === 'leader')?.peerId
  }

  get isReady(): boolean {
    return this.init.state().phase === 'ready'
  }

  /** The last status, while the replica rests. A follower hears of the next write up to a heartbeat late. */
  get restingView(): RaftView | undefined {
    return this.rests && this.view !== undefined ? { ...this.view, rests: true } : undefined
  }

  get knownView(): RaftView | undefined {
    const { view, report } = this
    if (view?.isLeader && this.mayBeDeposed) return undefined
    const ageMs = this.#node.nowMs() - this.#viewAtMs
    const isElecting = this.lostLeader !== undefined && (report.role === 'seeker' || report.role === 'candidate')
    const isNew = ageMs < JUST_POLLED_MS && view?.leaderId !== undefined && this.#hasLeader() && !this.#isDoubted
    return view && (isElecting ? ageMs < this.#node.times.silenceMs : isNew) ? this.#withoutLostLeader(view) : undefined
  }

  get mayBeDeposed(): boolean {
    return this.view?.isLeader === false || this.#polledAtMs < this.#doubtedAtMs
  }

  /** Resolves when the replica no longer rests. */
  untilActive(): Promise<void> {
    return new Promise((resolve) => (this.rests ? this.#restWaiters.push(resolve) : resolve()))
  }

  resume(): void {
    this.#resumedAtMs = this.#node.nowMs()
    if (this.rests) this.#node.onChanged(this)
    this.#rest({})
  }

  mayForwardTo(peerId: string): boolean {
    this.wantedAtMs = this.#node.nowMs()
    if (!this.#isSilent(peerId)) return true
    this.#node.onChanged(this)
    return false
  }

  onReplaced(peerId: string, call: () => void): () => void {
    const forward = { peerId, call }
    this.#forwards.add(forward)
    return () => void this.#forwards.delete(forward)
  }

  countRequest(enteredAt = this.#node.peerId, count = 1): void {
    // A node without a replica has to forward its requests wherever the leader is.
    if (this.voters.includes(enteredAt)) this.load.count(enteredAt, count)
  }

  /** The replica is about to stop, and takes part in no further election. */
  retire(): void {
    this.isRetired = true
    this.resume()
  }

  /** Forgets what was known of a process that has ended. */
  onProcessChanged(): void {
    const { phase, answered, launches, pid } = this.init.state()
    const count = pid !== undefined && answered && (phase === 'starting' || phase === 'ready') ? launches : 0
    if (count !== this.#launch.count) {
      this.#rest({})
      this.#launch = { count, upAtMs: this.#node.nowMs() }
      this.view = this.role = undefined
      this.guard.isUnsettled = false
    }
    this.#node.onChanged(this)
  }

  /** Updates {@link report}. @param inTurn may hold a leader back. @returns what the node should do next */
  decide(others: readonly Other[], isNodeLeaving: boolean, inTurn = (given: Decision) => given): Action | undefined {
    this.others = others
    const decision = inTurn(this.#decision(isNodeLeaving))
    const { report, action, pauses } = decision
    this.report = this.isCandidate && report.role !== 'leader' ? { role: 'candidate', term: report.term } : report
    this.#rest(pauses && !this.isPaused && !this.#mayPause() ? {} : decision)
    for (const forward of this.#forwards)
      if (this.#isSilent(forward.peerId) && this.#hasLeader() && this.#forwards.delete(forward)) forward.call()
    this.#onDecided?.()
    return this.#isDoubted && this.role instanceof Leading ? (action ?? 'poll') : action
  }

  /** Checks a condition after each decision, for one caller at a time. @returns false if it has not held within the limit */
  until(holds: () => boolean, limitMs: number): Promise<boolean> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, limitMs, false).unref()
      this.#onDecided = () => {
        if (!holds()) return
        this.#onDecided = undefined
        clearTimeout(timer)
        resolve(true)
      }
    })
  }

  /** Requests the status, also while other requests are held. @throws DbClusterError as the client does */
  async poll(options?: CallOptions): Promise<RaftView> {
    const [launch, polledAtMs] = [this.#launch, this.#node.nowMs()]
    if (this.isPaused) this.#rest({})
    this.#isDoubted = false
    this.#openPolls += 1
    try {
      const view = await this.init.client.status(options)
      if (launch === this.#launch && launch.count > 0 && polledAtMs >= this.#polledAtMs) this.#see(view, polledAtMs)
      return view
    } catch (error) {
      if (this.role instanceof Leading) this.guard.stalledSinceMs ??= this.#viewAtMs
      throw error
    } finally {
      this.#openPolls -= 1
    }
  }

  /** The status for routine work. While all nodes agree on the leader, it needs no request. @throws DbClusterError as the client does */
  async refresh(options?: CallOptions): Promise<RaftView> {
    const [key, atMs, { derive }] = [this.#steadyKey(), this.#node.nowMs(), this.init]
    if (key === undefined || derive === undefined || (this.isPaused && this.rests)) return this.client.status(options)
    const view = await derive(key, () => this.poll(options))
    if (view.sameVotersSince === undefined) return view
    if (key !== this.#steadyKey()) return this.client.status(options)
    // An open poll may bring news, and must not count as the older status.
    if (atMs > this.#polledAtMs && this.#openPolls === 0) this.#see(view, atMs)
    return view
  }

  /** Names the process, its term and its leader. Undefined if an error or a report suggests that one of them may change. */
  #steadyKey(): string | undefined {
    const { view, guard, term } = this
    const isCalm = (report: RaftReport): boolean =>
      !report.isBusy && report.heir === undefined && report.term === term && /leader|follower/.test(report.role)
    const areAllCalm = this.others.every(({ contact, report }) => contact !== 'heard' || isCalm(report))
    const isSure = this.isReady && !this.isRetired && !this.#isDoubted && !guard.isUnsettled && !guard.isHeld
    const isSteady = isSure && isCalm(this.report) && areAllCalm && this.#hasLeader() && view?.leaderId !== undefined
    return isSteady ? `${this.#launch.count} ${term} ${view.leaderId}` : undefined
  }

  async #status(options?: CallOptions): Promise<RaftView> {
    return this.#withoutLostLeader((this.isPaused ? this.restingView : undefined) ?? (await this.poll(options)))
  }

  /** With long timeouts, rqlited goes on naming a leader that is gone. */
  #withoutLostLeader(view: RaftView): RaftView {
    const isGone = this.report.role === 'seeker' && !view.isLeader && !hearsLeader({ view, times: this.#node.times })
    return isGone ? { ...view, leaderId: undefined } : view
  }

  #see(view: RaftView, polledAtMs: number): void {
    this.#polledAtMs = polledAtMs
    this.#viewAtMs = this.#node.nowMs()
    if (view.term !== this.view?.term || view.isLeader !== this.view.isLeader)
      this.role = view.isLeader ? new Leading(this.#viewAtMs) : new Following(this.#viewAtMs)
    this.view = view
    // Each database has another order, so that the nodes share the work.
    const nodes = view.voters.map(({ id }) => this.#node.nodeOf(id)).sort()
    const shift = Number.parseInt(this.init.key.slice(0, 4), 16) % nodes.length || 0
    this.voters = [...nodes.slice(shift), ...nodes.slice(0, shift)]
    this.#node.onChanged(this)
  }

  #decision(isNodeLeaving: boolean): Decision {
    const { view, role, voters, others, wantedAtMs, guard, term } = this
    const { peerId, times, quiet } = this.#node
    const nowMs = this.#node.nowMs()
    const { phase } = this.init.state()
    // A replica that joins calls the leader before it answers here.
    if (this.#launch.count === 0)
      return { report: { role: 'down', term, ...(phase === 'starting' && { isBusy: true }) } }
    // A follower that falls asleep waits for the leader's last entry.
    if (this.isRetired)
      return { report: { role: view?.isLeader ? 'leader' : 'follower', term, ...(!isNodeLeaving && { isBusy: true }) } }
    if (view === undefined || role === undefined) {
      // A replica that becomes ready at once has its status polled for that.
      const action = nowMs - this.#launch.upAtMs >= times.periodMs / 2 ? 'poll' : undefined
      return { report: { role: 'follower', term, isBusy: true }, action }
    }
    return role.decide({
      nowMs,
      times,
      peerId,
      view,
      voters,
      others,
      wantedAtMs,
      viewAtMs: this.#viewAtMs,
      polledAtMs: this.#polledAtMs,
      isNodeLeaving,
      isReady: phase === 'ready',
      isQuiet: quiet && (view.heartbeatMs ?? 0) >= QUIET_TIMEOUT_MS,
      usedAtMs: Math.max(guard.usedAtMs(nowMs), this.#resumedAtMs),
      stalledSinceMs: guard.stalledSinceMs,
    })
  }

  /** A leader with an open transaction runs on. Its followers can then tell a stall of its node from the loss of its machine. */
  #mayPause(): boolean {
    const { guard, init } = this
    return this.#openPolls === 0 && !guard.isUnsettled && !guard.isHeld && !this.#node.hasOperations(init.name)
  }

  #rest({ rests = false, pauses = false }: Pick<Decision, 'rests' | 'pauses'>): void {
    this.rests = rests
    if (!rests) for (const resolve of this.#restWaiters.splice(0)) resolve()
    if (pauses !== this.isPaused) this.init.signal(pauses ? 'SIGSTOP' : 'SIGCONT')
    this.isPaused = pauses
  }

  #isSilent(peerId: string): boolean {
    return this.others.some((other) => other.peerId === peerId && other.contact !== 'heard')
  }

  #hasLeader(): boolean {
    const leads = ({ contact, report }: Other): boolean =>
      contact === 'heard' && report.role === 'leader' && report.term === this.term
    return this.report.role === 'leader' || this.others.some(leads)
  }
}

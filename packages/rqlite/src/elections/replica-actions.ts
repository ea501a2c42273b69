import { backoffMs } from '@dbcluster/base'
import type { Logger } from '@dbcluster/protocol'
import delay from 'delay'
import { Leading } from './leading.js'
import type { Action, Other } from './situation.js'
import type { WatchedComponents } from './watched-parts.js'
import type { WatchedReplica } from './watched-replica.js'

/**
 * - `reelect`: the leader stands again. That ends Raft's back-off, in which it sends nothing to a returning follower for up to 10 s
 * - `settle`: the leader reads through Raft, before it may be paused
 */
export type Task = Action | 'reelect' | 'settle'

const WAIT_STEPS = { firstMs: 4, maxMs: 100 } as const
const ABSTAIN_PERIODS_MAX = 8

type Components = Pick<WatchedComponents, 'times' | 'nowMs' | 'onChanged'> & { readonly logger: Logger }

/** Carries out what the role of one replica decides. */
export class ReplicaActions {
  /** The tasks in progress. */
  readonly running = new Set<Task>()
  readonly #replica: WatchedReplica
  readonly #node: Components
  readonly #retryAtMs = new Map<Task, number>()
  /** Nodes of lost followers for which the leader has stood again. If that has not helped, a second election would not. */
  #helped: readonly string[] = []
  /** Lost elections and lost majorities since the database last had a leader. */
  #failures = 0

  constructor(replica: WatchedReplica, node: Components) {
    this.#replica = replica
    this.#node = node
  }

  /** The task that may start now. */
  next(action: Action | undefined): Task | undefined {
    const { guard, report, others, isRetired } = this.#replica
    if (report.mayLead) this.#failures = 0
    this.#helped = this.#helped.filter((peerId) => others.some((other) => other.peerId === peerId && isAway(other)))
    let task: Task | undefined = action
    if (report.role === 'leader' && !isRetired && !guard.isHeld) {
      if (this.#lost().length > 0) task ??= 'reelect'
      if (guard.isUnsettled && guard.isIdle) task ??= 'settle'
    }
    if (task === undefined || this.running.has(task) || this.#replica.isCandidate) return undefined
    return this.#node.nowMs() < (this.#retryAtMs.get(task) ?? 0) ? undefined : task
  }

  /** Never rejects. */
  async perform(task: Task): Promise<void> {
    const { periodMs } = this.#node.times
    this.running.add(task)
    const hasWorked = await this.#tasks[task]().catch(() => false)
    this.running.delete(task)
    if (hasWorked) return
    const pauses = { firstMs: periodMs, maxMs: ABSTAIN_PERIODS_MAX * periodMs }
    this.#retryAtMs.set(task, this.#node.nowMs() + (task === 'stand' ? backoffMs(this.#failures++, pauses) : periodMs))
  }

  /** The followers that could take over from the leader here. */
  heirs(): readonly string[] {
    const { role, others, voters, term } = this.#replica
    const isAble = ({ peerId, contact, report }: Other): boolean =>
      contact === 'heard' && report.term === term && report.mayLead === true && voters.includes(peerId)
    return role instanceof Leading ? others.filter(isAble).map(({ peerId }) => peerId) : []
  }

  /** Hands the leader's role to another node. Held requests then fail with `NOT_LEADER`. @returns whether that has worked */
  handOver(heir: string): Promise<boolean> {
    const replica = this.#replica
    return this.#whenIdle(async (role) => {
      role.heir = heir
      this.#node.onChanged(replica)
      const hasDeclined = ({ peerId, contact, report }: Other): boolean =>
        peerId === heir && (contact !== 'heard' || (report.role === 'follower' && !report.mayLead))
      await this.#until(() => replica.role !== role || replica.others.some(hasDeclined))
      role.heir = undefined
      return replica.role !== role
    }).catch(() => false)
  }

  /** Each returns whether it has worked. */
  readonly #tasks: Readonly<Record<Task, () => Promise<boolean>>> = {
    poll: () => this.#poll().then(() => true),
    refresh: () => this.#replica.refresh({ timeoutMs: this.#node.times.silenceMs }).then(() => true),
    probe: async () => {
      const { role, view, init, guard } = this.#replica
      if (!(role instanceof Leading) || view === undefined) return true
      const finding = await init.port.probe(view, this.#node.times.silenceMs / 2)
      role.onProbed(finding, this.#node.nowMs())
      if (finding === 'sound') guard.onProgress()
      return true
    },
    stepDown: async () => {
      const { init, term, others } = this.#replica
      // A database that falls asleep stops its followers first, and their reports end.
      this.#node.logger[others.length === 0 ? 'debug' : 'info']('A leader steps down, because it reaches no majority', {
        database: init.name,
        term,
      })
      this.#failures += 1
      await init.port.stepDown(term + 1)
      return !(await this.#poll()).isLeader
    },
    stand: async () => {
      const { view, others, init, report } = this.#replica
      if (view === undefined) return false
      if (this.#failures > 0) {
        const finding = await init.port.probe(view, this.#node.times.silenceMs)
        if (finding !== 'sound' || this.#replica.report.role !== report.role) return false
      }
      const term = Math.max(view.term, ...others.map((other) => (other.contact === 'heard' ? other.report.term : 0)))
      return this.#elect(view.isCandidate || term > view.term ? term + 1 : undefined)
    },
    reelect: () =>
      this.#whenIdle(() => {
        this.#helped = [...this.#helped, ...this.#lost()]
        return this.#elect()
      }),
    settle: async () => {
      await this.#replica.client.readThroughRaft({ forward: false })
      this.#replica.guard.isUnsettled = false
      return true
    },
  }

  async #elect(fromTerm?: number): Promise<boolean> {
    const replica = this.#replica
    const { init, term } = replica
    replica.isCandidate = true
    this.#node.onChanged(replica)
    try {
      const beganAtMs = this.#node.nowMs()
      await init.port.stand(fromTerm)
      // The votes need a connection too, so they take about as long. Earlier polls would only slow a busy machine further.
      await delay(Math.min(this.#node.nowMs() - beganAtMs, WAIT_STEPS.maxMs))
      await this.#until(() => this.#poll().then((view) => view.term > term && view.leaderId !== undefined))
    } finally {
      replica.isCandidate = false
    }
    const hasWon = replica.view?.isLeader === true
    this.#node.logger.debug('A replica has stood for election', {
      database: init.name,
      term: replica.term,
      won: hasWon,
    })
    if (!hasWon) return false
    this.#failures = 0
    // The host takes no snapshot until a command has followed the first entry of a term.
    replica.guard.isUnsettled = true
    return true
  }

  /** Holds new requests to the leader here, and does the work when the open ones have ended. */
  async #whenIdle(work: (role: Leading) => Promise<boolean>): Promise<boolean> {
    const { guard, role } = this.#replica
    if (guard.isHeld || !(role instanceof Leading)) return false
    this.#replica.resume()
    return guard.hold(async () => {
      if (!guard.isIdle && !(await this.#until(() => guard.isIdle, this.#node.times.periodMs / 2))) return false
      await this.#poll()
      return role === this.#replica.role && work(role)
    })
  }

  #lost(): readonly string[] {
    const { others, voters } = this.#replica
    return others
      .filter(({ peerId, contact, report }) => report.isLost && contact === 'heard' && voters.includes(peerId))
      .map(({ peerId }) => peerId)
      .filter((peerId) => !this.#helped.includes(peerId))
  }

  #poll(): ReturnType<WatchedReplica['poll']> {
    return this.#replica.poll({ timeoutMs: this.#node.times.silenceMs })
  }

  async #until(holds: () => boolean | Promise<boolean>, limitMs = this.#node.times.silenceMs): Promise<boolean> {
    const untilMs = this.#node.nowMs() + limitMs
    for (let step = 0; this.#node.nowMs() < untilMs; step += 1) {
      await delay(backoffMs(step, WAIT_STEPS))
      if (await holds()) return true
    }
    return false
  }
}

/** Whether a replica runs, but has not found its leader yet. */
const isAway = ({ report }: Other): boolean => report.role !== 'down' && !report.mayLead

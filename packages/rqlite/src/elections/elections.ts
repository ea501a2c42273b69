import {
  createChecker,
  decodeMessage,
  encodeMessage,
  type Logger,
  RaftPacketSchema,
  type RaftReport,
} from '@dbcluster/protocol'
import PQueue from 'p-queue'
import { Handovers, type Member } from './handovers.js'
import { IdleTurns } from './idle-turns.js'
import { isSameReport, PeerReports } from './peer-reports.js'
import { ReplicaActions, type Task } from './replica-actions.js'
import { type Decision, timesOf } from './situation.js'
import type { WatchedComponents, WatchedInit } from './watched-parts.js'
import { WatchedReplica } from './watched-replica.js'

/** Settings of {@link Elections}. */
export interface ElectionsInit {
  readonly peerId: string
  /** The election timeout of the timing profile. */
  readonly periodMs: number
  /** Whether replicas get long Raft timeouts, and idle leaders are paused. */
  readonly quiet: boolean
  /** How long another node must get most of a leader's requests before the leader moves there. @default 0, which means never */
  readonly followLoadAfterMs?: number | undefined
}

/** What {@link Elections} need of their node. */
export interface ElectionsComponents {
  readonly logger: Logger
  connectedPeers(): readonly string[]
  /** Sends a packet on `RAFT_REPORT_PROTOCOL`. It may be lost. */
  send(peerId: string, payload: Uint8Array): void
  /** The peer id of a replica's node. */
  nodeOf(raftId: string): string
  /** Such a node gets a leader only from a node that stops. */
  isDraining(peerId: string): boolean
  /** Whether a database has operations in progress here, such as an open transaction. */
  hasOperations(name: string): boolean
  /** Whether a job of this node works on a database. Its leader then stays. */
  hasJob(name: string): boolean
  /** Whether the replica here only waits for the others to stop. */
  fallsAsleep(name: string): boolean
  /** Holds new operations on a database during the work. Rejects if some stay in progress. */
  whenQuiet(name: string, work: () => Promise<void>): Promise<void>
}

interface Entry extends Member {
  sent?: { readonly report: RaftReport; readonly to: readonly string[] }
  decidedAtMs: number
  /** The nodes whose replicas can wait for a paused leader. A replica cannot wait if it has short timeouts, or is still joining. */
  readonly patient: Set<string>
}

const TICKS_PER_SILENCE = 8
/** A replica that rests decides again after news, or after this time. */
const RESTING_TICK_MS = 30_000
/** Changes within this time share a packet. */
const GATHER_MS = 2
/** Tasks of one kind on a node. More would only make each slower. */
const AT_ONCE: Readonly<Record<Task, number>> = {
  poll: 8,
  refresh: 4,
  probe: 16,
  stand: 4,
  stepDown: 8,
  reelect: 4,
  settle: 8,
}
/** After the stall of a node, no replica rests, and each is polled every few seconds. Without a bound, that takes all processors. */
const ROUTINE_AT_ONCE = 3

/** Starts the elections of all replicas on a node, and pauses idle leaders. SPEC.md has the rules. */
export class Elections {
  readonly #components: ElectionsComponents
  readonly #node: WatchedComponents & { readonly logger: Logger }
  readonly #peers: PeerReports
  readonly #handovers: Handovers
  readonly #turns: IdleTurns
  readonly #packets = createChecker(RaftPacketSchema)
  /** By cluster id and recovery. */
  readonly #entries = new Map<string, Entry>()
  readonly #changed = new Set<string>()
  readonly #running = new Map<Task, number>()
  #ticker: NodeJS.Timeout | undefined
  #soon: NodeJS.Timeout | undefined
  #isLeaving = false

  constructor({ peerId, periodMs, quiet, followLoadAfterMs = 0 }: ElectionsInit, components: ElectionsComponents) {
    const { logger, nodeOf, hasOperations } = components
    const times = timesOf(periodMs)
    const nowMs = clockWithoutStalls((2 * times.silenceMs) / TICKS_PER_SILENCE)
    const onChanged: WatchedComponents['onChanged'] = ({ init }) => this.#decideSoon([init.key])
    this.#components = components
    const queue = new PQueue({ concurrency: ROUTINE_AT_ONCE })
    const routine: WatchedComponents['routine'] = (work) => queue.add(work)
    this.#node = { peerId, times, quiet, logger, nodeOf, hasOperations, nowMs, onChanged, routine }
    this.#peers = new PeerReports(times)
    this.#turns = new IdleTurns(times.silenceMs)
    this.#handovers = new Handovers(followLoadAfterMs, {
      ...this.#node,
      members: () => this.#entries.values(),
      leadsOf: (other) => this.#peers.leadsOf(other),
      isDraining: (other) => components.isDraining(other),
      hasJob: (name) => components.hasJob(name),
      whenQuiet: (name, work) => components.whenQuiet(name, work),
    })
  }

  /** Whether a replica that starts now gets long Raft timeouts. */
  get isQuiet(): boolean {
    return this.#node.quiet
  }

  /** Takes a packet on `RAFT_REPORT_PROTOCOL`. Accept it from members only. */
  receive({ from, payload }: { readonly from: string; readonly payload: Uint8Array }): void {
    try {
      const packet = this.#packets.check(decodeMessage(payload))
      const changed = this.#peers.receive(from, packet, this.#node.nowMs())
      if (packet.reports !== undefined) this.#decideSoon(changed)
    } catch (error) {
      this.#node.logger.warn('Ignored an invalid message from another node', { from, error: String(error) })
    }
  }

  /** The host calls this for each replica that it starts. The signal ends the watch. */
  watch(init: WatchedInit, signal: AbortSignal): WatchedReplica {
    const replica = new WatchedReplica(init, this.#node)
    const entry = {
      replica,
      actions: new ReplicaActions(replica, this.#node),
      decidedAtMs: 0,
      patient: new Set<string>(),
    }
    this.#entries.set(init.key, entry)
    this.#ticker ??= setInterval(() => this.#tick(), this.#node.times.silenceMs / TICKS_PER_SILENCE).unref()
    signal.addEventListener('abort', () => {
      replica.resume()
      this.#turns.leave(entry)
      if (this.#entries.get(init.key) !== entry) return
      this.#entries.delete(init.key)
      // No other replica waits for the end of a follower that falls asleep.
      const mayWait = replica.report.role === 'follower' && this.#components.fallsAsleep(init.name)
      this.#peers.set(init.key, replica.report, [], !mayWait)
      this.#decideSoon([])
    })
    return replica
  }

  /** Hands the role of a leader to the node with the fewest leaders. The caller holds its operations. Never rejects. */
  async handOver({ init }: WatchedReplica): Promise<void> {
    const entry = this.#entries.get(init.key)
    if (entry !== undefined) await this.#handovers.beforeStop(entry)
  }

  /** Hands all leaders to other nodes, before an orderly stop. Each database waits only for its own turn. */
  async leave(): Promise<void> {
    this.#isLeaving = true
    this.#decideSoon(this.#entries.keys())
    await this.#handovers.leave()
  }

  /** Ends the heartbeats. Call it after the replicas have stopped. */
  close(): void {
    clearInterval(this.#ticker)
    clearTimeout(this.#soon)
  }

  #tick(): void {
    this.#peers.tick()
    const nowMs = this.#node.nowMs()
    for (const [key, entry] of this.#entries)
      if (!entry.replica.rests || this.#turns.isWaiting(entry) || nowMs - entry.decidedAtMs >= RESTING_TICK_MS)
        this.#changed.add(key)
    this.#decideAll()
    if (!this.#isLeaving) this.#handovers.tick()
  }

  #decideSoon(keys: Iterable<string>): void {
    for (const key of keys) this.#changed.add(key)
    this.#soon ??= setTimeout(() => {
      this.#soon = undefined
      this.#decideAll()
    }, GATHER_MS)
  }

  #decideAll(): void {
    const [nowMs, connected] = [this.#node.nowMs(), this.#components.connectedPeers()]
    for (const key of this.#peers.checkContacts(connected, nowMs)) this.#changed.add(key)
    const entries = [...this.#changed].flatMap((key) => this.#entries.get(key) ?? [])
    this.#changed.clear()
    // Databases with waiting requests come first.
    for (const entry of entries.sort((a, b) => b.replica.wantedAtMs - a.replica.wantedAtMs || 0)) {
      entry.decidedAtMs = nowMs
      const others = this.#peers.on(entry.replica.init.key)
      const action = entry.replica.decide(others, this.#isLeaving, (decision) => this.#inTurn(entry, decision))
      this.#report(entry)
      const task = entry.replica.isPaused && this.#turns.isWaiting(entry) ? undefined : entry.actions.next(action)
      // A follower may be lost only because its leader has waited for a turn.
      if (task !== 'reelect' || this.#turns.ageMs(entry, nowMs) >= this.#node.times.periodMs) this.#start(entry, task)
    }
    for (const [peerId, packet] of this.#peers.packets(() => this.#handovers.leaders().length, nowMs))
      if (connected.includes(peerId)) this.#components.send(peerId, encodeMessage(packet))
  }

  /**
   * A leader that waits for its turn is paused, and begins no task. A probe would find it frozen, so one in progress ends first.
   * If it rests, it goes on resting. Otherwise the node's routine work would poll it, and so resume it.
   */
  #inTurn(entry: Entry, decision: Decision): Decision {
    const { patient, replica } = entry
    for (const { peerId, report } of replica.others) if (isCalm(report)) patient.add(peerId)
    const arePatient = replica.others.every(({ peerId, contact }) => contact !== 'heard' || patient.has(peerId))
    const canWait = decision.canWait === true && arePatient
    if (!canWait) this.#turns.leave(entry)
    if (!canWait || this.#turns.take(entry, entry.decidedAtMs)) return decision
    return { report: decision.report, pauses: entry.actions.running.size === 0, rests: replica.rests }
  }

  #report(entry: Entry): void {
    const { init, report, voters, others, isReady } = entry.replica
    if (init.wakes && entry.sent === undefined && report.role === 'down') return
    const siblings = isReady ? [] : init.startsWith.map(this.#node.nodeOf)
    // The voters here may be out of date, so each node that reports on the database gets a report too.
    const senders = others.flatMap(({ peerId, contact }) => (contact === 'gone' ? [] : peerId))
    const to = [...new Set([...voters, ...siblings, ...senders])].filter((peerId) => peerId !== this.#node.peerId)
    const last = entry.sent
    const hasSameReceivers = last?.to.length === to.length && to.every((peerId) => last.to.includes(peerId))
    if (hasSameReceivers && isSameReport(report, last.report)) return
    entry.sent = { report, to }
    // A pause can wait for the next heartbeat.
    const isUrgent = last === undefined || !isSameReport({ ...report, index: 0 }, { ...last.report, index: 0 })
    this.#peers.set(init.key, report, to, isUrgent)
  }

  #start({ actions, replica: { init } }: Entry, task: Task | undefined): void {
    if (task === undefined) return
    // The followers stop first, so their leader is bound to lose its majority.
    if (task === 'probe' && this.#components.fallsAsleep(init.name)) return
    const count = (): number => this.#running.get(task) ?? 0
    if (count() >= AT_ONCE[task]) return void this.#changed.add(init.key)
    this.#running.set(task, count() + 1)
    void actions.perform(task).then(() => {
      this.#running.set(task, count() - 1)
      this.#decideSoon([init.key])
    })
  }
}

const isCalm = ({ role, isBusy, index }: RaftReport): boolean =>
  role === 'leader' ? index !== undefined : role === 'follower' && !isBusy

/** A clock that leaves out most of a stall of this process. The packets of that time are still unread, so no node has been silent. */
const clockWithoutStalls = (stepMaxMs: number): (() => number) => {
  let [nowMs, lastMs] = [0, performance.now()]
  return () => {
    const realMs = performance.now()
    nowMs += Math.min(realMs - lastMs, stepMaxMs)
    lastMs = realMs
    return nowMs
  }
}

import {
  createChecker,
  decodeMessage,
  encodeMessage,
  type Logger,
  RaftPacketSchema,
  type RaftReport,
} from '@dbcluster/protocol'
import { isSameReport, PeerReports } from './peer-reports.js'
import { ReplicaActions, type Task } from './replica-actions.js'
import { timesOf } from './situation.js'
import { type WatchedComponents, type WatchedInit, WatchedReplica } from './watched-replica.js'

/** Settings of {@link Elections}. */
export interface ElectionsInit {
  readonly peerId: string
  /** The election timeout of the timing profile. */
  readonly periodMs: number
  /** Whether replicas get long Raft timeouts, and idle leaders are paused. */
  readonly quiet: boolean
}

/** What {@link Elections} need of their node. */
export interface ElectionsComponents {
  readonly logger: Logger
  /** While this gives false, only Raft's timers start elections. @default always true */
  isEnabled?(): boolean
  connectedPeers(): readonly string[]
  /** Sends a packet on `RAFT_REPORT_PROTOCOL`. It may be lost. */
  send(peerId: string, payload: Uint8Array): void
  /** The peer id of a replica's node. */
  nodeOf(raftId: string): string
  /** Such a node gets a leader only from a node that stops. */
  isDraining(peerId: string): boolean
  /** Whether a database has operations in progress here, such as an open transaction. */
  hasOperations(name: string): boolean
  /** Holds new operations on a database during the work. Rejects if some stay in progress. */
  whenQuiet(name: string, work: () => Promise<void>): Promise<void>
}

interface Entry {
  readonly replica: WatchedReplica
  readonly actions: ReplicaActions
  sent?: { readonly report: RaftReport; readonly to: readonly string[] }
  decidedAtMs: number
}

const TICKS_PER_SILENCE = 8
/** A replica that rests decides again after news, or after this time. */
const RESTING_TICK_MS = 30_000
/** Changes within this time share a packet. */
const GATHER_MS = 2
/** Tasks of one kind on a node. More would only make each slower. */
const AT_ONCE: Readonly<Record<Task, number>> = {
  poll: 16,
  refresh: 16,
  probe: 16,
  stand: 4,
  stepDown: 8,
  reelect: 4,
  settle: 8,
}
/** A node hands leaders to another one while it has this many more, and this many times as many. */
const UNEVEN = { difference: 4, factor: 1.5 } as const
/** A node that has failed to take a leader over is the last choice for this long. Each attempt holds requests. */
const AVOID_PERIODS = 120
/** A node that stops hands its leaders over one by one, until none has moved for this long. The rest go with their replicas. */
const LEAVE_LIMIT_MS = 10_000

/** Starts the elections of all replicas on a node, and pauses idle leaders. SPEC.md has the rules. */
export class Elections {
  readonly #components: ElectionsComponents
  readonly #isEnabled: () => boolean
  readonly #node: WatchedComponents & { readonly logger: Logger }
  readonly #peers: PeerReports
  readonly #packets = createChecker(RaftPacketSchema)
  /** By cluster id and recovery. */
  readonly #entries = new Map<string, Entry>()
  readonly #changed = new Set<string>()
  readonly #running = new Map<Task, number>()
  readonly #avoidedUntilMs = new Map<string, number>()
  #ticker: NodeJS.Timeout | undefined
  #soon: NodeJS.Timeout | undefined
  #spreadAtMs = 0
  #isLeaving = false

  constructor({ peerId, periodMs, quiet }: ElectionsInit, components: ElectionsComponents) {
    const { logger, nodeOf, hasOperations } = components
    const times = timesOf(periodMs)
    const nowMs = clockWithoutStalls((2 * times.silenceMs) / TICKS_PER_SILENCE)
    const onChanged = ({ init }: WatchedReplica): void => this.#decideSoon([init.key])
    this.#components = components
    this.#isEnabled = () => components.isEnabled?.() ?? true
    this.#node = { peerId, times, quiet, logger, nodeOf, hasOperations, nowMs, onChanged }
    this.#peers = new PeerReports(times)
  }

  /** Whether a replica that starts now gets long Raft timeouts. */
  get isQuiet(): boolean {
    return this.#node.quiet && this.#isEnabled()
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
    const entry = { replica, actions: new ReplicaActions(replica, this.#node), decidedAtMs: 0 }
    this.#entries.set(init.key, entry)
    this.#ticker ??= setInterval(() => this.#tick(), this.#node.times.silenceMs / TICKS_PER_SILENCE).unref()
    signal.addEventListener('abort', () => {
      replica.resume()
      if (this.#entries.get(init.key) !== entry) return
      this.#entries.delete(init.key)
      this.#peers.set(init.key, replica.report, [], true)
      this.#decideSoon([])
    })
    return replica
  }

  /** Hands the role of a leader to the node with the fewest leaders. The caller holds its operations. Never rejects. */
  async handOver({ init }: WatchedReplica): Promise<void> {
    const entry = this.#entries.get(init.key)
    const heir = entry && this.#heirOf(entry)
    if (heir !== undefined && !(await entry?.actions.handOver(heir)))
      this.#avoidedUntilMs.set(heir, this.#node.nowMs() + AVOID_PERIODS * this.#node.times.periodMs)
  }

  /** Hands all leaders to other nodes, before an orderly stop. Each database waits only for its own turn. */
  async leave(): Promise<void> {
    this.#isLeaving = true
    this.#decideSoon(this.#entries.keys())
    const { nowMs } = this.#node
    const waits = ({ replica }: Entry): number => Number(this.#components.hasOperations(replica.init.name))
    const queue = this.#leaders().sort((a, b) => waits(a) - waits(b))
    let movedAtMs = nowMs()
    // A busy database may find no quiet moment in its first turn.
    for (const entry of [...queue, ...queue]) {
      if (nowMs() - movedAtMs >= LEAVE_LIMIT_MS) return
      if (this.#heirOf(entry) !== undefined && (await this.#handOverWhenQuiet(entry))) movedAtMs = nowMs()
    }
  }

  /** Ends the heartbeats. Call it after the replicas have stopped. */
  close(): void {
    clearInterval(this.#ticker)
    clearTimeout(this.#soon)
  }

  #tick(): void {
    const nowMs = this.#node.nowMs()
    for (const [key, { replica, decidedAtMs }] of this.#entries)
      if (!replica.rests || nowMs - decidedAtMs >= RESTING_TICK_MS) this.#changed.add(key)
    this.#decideAll()
    if (nowMs >= this.#spreadAtMs && !this.#isLeaving) void this.#spread()
  }

  #decideSoon(keys: Iterable<string>): void {
    for (const key of keys) this.#changed.add(key)
    this.#soon ??= setTimeout(() => {
      this.#soon = undefined
      this.#decideAll()
    }, GATHER_MS)
  }

  #decideAll(): void {
    if (!this.#isEnabled()) return this.#changed.clear()
    const [nowMs, connected] = [this.#node.nowMs(), this.#components.connectedPeers()]
    for (const key of this.#peers.checkContacts(connected, nowMs)) this.#changed.add(key)
    const entries = [...this.#changed].flatMap((key) => this.#entries.get(key) ?? [])
    this.#changed.clear()
    // Databases with waiting requests come first.
    for (const entry of entries.sort((a, b) => b.replica.wantedAtMs - a.replica.wantedAtMs || 0)) {
      entry.decidedAtMs = nowMs
      const action = entry.replica.decide(this.#peers.on(entry.replica.init.key), this.#isLeaving)
      this.#report(entry)
      this.#start(entry, entry.actions.next(action))
    }
    for (const [peerId, packet] of this.#peers.packets(this.#leaders().length, nowMs))
      if (connected.includes(peerId)) this.#components.send(peerId, encodeMessage(packet))
  }

  #report(entry: Entry): void {
    const { init, report, voters, others, isReady } = entry.replica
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
    const count = (): number => this.#running.get(task) ?? 0
    if (count() >= AT_ONCE[task]) return void this.#changed.add(init.key)
    this.#running.set(task, count() + 1)
    void actions.perform(task).then(() => {
      this.#running.set(task, count() - 1)
      this.#decideSoon([init.key])
    })
  }

  /** Hands one leader to a node that has far fewer, as after that node's restart. */
  async #spread(): Promise<void> {
    this.#spreadAtMs = Number.POSITIVE_INFINITY
    const leaders = this.#leaders()
    const fewAt = Math.min(leaders.length - UNEVEN.difference, leaders.length / UNEVEN.factor)
    const hasFew = (peerId: string | undefined): boolean => peerId !== undefined && this.#loadOf(peerId) <= fewAt
    const movable = leaders.filter((entry) => hasFew(this.#heirOf(entry)))
    const entry = movable[Math.floor(Math.random() * movable.length)]
    const hasMoved = entry !== undefined && (await this.#handOverWhenQuiet(entry))
    this.#spreadAtMs = this.#node.nowMs() + (hasMoved ? 1 : 10) * this.#node.times.periodMs
  }

  /** @returns whether the replica no longer leads */
  async #handOverWhenQuiet({ replica }: Entry): Promise<boolean> {
    await this.#components.whenQuiet(replica.init.name, () => this.handOver(replica)).catch(() => undefined)
    return replica.view?.isLeader === false
  }

  #leaders(): Entry[] {
    return [...this.#entries.values()].filter(({ replica }) => replica.report.role === 'leader' && !replica.isRetired)
  }

  #heirOf({ actions }: Entry): string | undefined {
    return actions.heirs().toSorted((a, b) => this.#loadOf(a) - this.#loadOf(b))[0]
  }

  #loadOf(peerId: string): number {
    const isAvoided =
      this.#node.nowMs() < (this.#avoidedUntilMs.get(peerId) ?? 0) || this.#components.isDraining(peerId)
    return isAvoided ? Number.MAX_SAFE_INTEGER : this.#peers.leadsOf(peerId)
  }
}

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

import type { NodeMessageOf, RosterMember } from '@dbcluster/protocol'
import { type CoreContext, Part } from '../../context.js'
import type { NodeCount, OldDisk } from '../../events.js'
import type { Clones } from './clones.js'
import { type Counted, leadsTo, nextCount } from './count-order.js'
import { Doubts, type Sender } from './doubts.js'
import { lineageOf } from './next-roster.js'

/** With many databases, the start keeps a node busy for longer than this. It cannot connect to others meanwhile. */
const STALL_MS = 3_000
/** Nodes that start together learn within this time which of their disks are old. */
const SETTLE_MS = 2_000
/** After a recovery the count leaps, so that it is above all counts that were lost with the newer disk. */
const COUNT_LEAP = 2 ** 24

/** Each count carries many ids, so they are short. */
const START_ID_CHARS = 16

const SET_BACK_MESSAGE =
  'This machine was set back to an older copy of its disk. The node joins as a new one, and its replicas are rebuilt'

interface SetBackComponents {
  readonly clones: Clones
  hasAwakeReplicas(): boolean
  /** Replicas may start from now on, or must stop. */
  onMayStartChanged(): void
  /** An operator lets this node go on with its old disk. @param newer the nodes whose disks are newer */
  onAccepted(newer: readonly string[]): void
}

/**
 * Detects that this machine runs on an older copy of its whole disk, such as a snapshot of a virtual machine. The copy is
 * consistent, so only other nodes can notice. Each node increments a stored counter while its disk changes, and the other nodes
 * remember the highest value. After a start, a node neither votes nor starts replicas until a majority (itself included) confirms
 * that it knows no higher value.
 *
 * A node with an old disk gives its store up only if a majority of the roster has current disks. Otherwise it waits for an operator.
 * If a majority has gone on from old disks, a node that remembers the abandoned time gives its store up.
 */
export class SetBack extends Part {
  /** The highest known counter of each node, including this one. */
  readonly #counts: Map<string, NodeCount>
  /** The members that have confirmed that they know no higher counter for this node. */
  readonly #answeredBy = new Set<string>()
  readonly #doubts = new Doubts(this.context)
  readonly #components: SetBackComponents
  /** The sum of the counts on this disk at the start. A later copy of any machine has a higher sum. */
  readonly #seen: number
  #old: OldDisk | undefined
  #process: string | undefined
  #countAtMs: number | undefined
  #confirmedAtMs: number | undefined
  #askAtMs = 0
  #giveUpAtMs: number | undefined
  #hasGivenUp = false
  #tickedAtMs = Number.POSITIVE_INFINITY

  constructor(context: CoreContext, memory: readonly NodeCount[] | undefined, components: SetBackComponents) {
    super(context)
    this.#components = components
    this.#counts = new Map(memory?.map((count) => [count.member.peerId, count]))
    this.#old = this.#knownOf(context.self)?.old
    this.#seen = this.#old?.seen ?? [...this.#counts.values()].reduce((sum, { count }) => sum + count, 0)
    if (this.#old !== undefined) context.disk = 'old'
    // A node that is not a member yet has no votes or replicas that it could have lost.
    else if (!context.admitted) context.disk = 'current'
  }

  /** The live members that cannot vote, because their disks are old or they have given their stores up. */
  get oldMembers(): readonly string[] {
    const { members, self, disk, connected } = this.context
    const isOld = ({ peerId, incarnation }: RosterMember): boolean => {
      if (peerId === self.peerId) return disk === 'old'
      const sender = this.#doubts.senders.get(peerId)
      return (
        connected.has(peerId) && sender !== undefined && (sender.disk === 'old' || sender.incarnation !== incarnation)
      )
    }
    return members.filter(isOld).map(({ peerId }) => peerId)
  }

  /** For the monitor. */
  get doubtedMembers(): Readonly<Record<'old' | 'cloned', readonly string[]>> {
    return { old: this.oldMembers, cloned: this.#components.clones.peerIds }
  }

  /** Sends this node's count. The answer has the highest count that the receiver has seen from this node. */
  sendCount(peerId: string): void {
    this.#send(peerId, this.context.self)
  }

  onCount(from: string, { member, count, starts, sender }: NodeMessageOf<'NODE_COUNT'>): void {
    const { self } = this.context
    // A late answer about this node's previous store says nothing about the present one.
    if (member.peerId === self.peerId && member.incarnation !== self.incarnation) return
    const [theirs, known] = [{ count, ...(starts && { starts }) }, this.#countOf(member)]
    if (sender !== undefined) this.#doubts.onHeard(from, sender)
    if (member.peerId !== self.peerId) {
      if (this.#doubts.compare(from, known, theirs) && count > known.count) this.#remember({ member, ...theirs })
      this.#judgeForks()
      // The answer would stop the sender, and with it a majority that may have acknowledged writes since.
      if (!this.context.isApart || !this.#doubts.forked.includes(from)) this.#send(from, member)
    } else if (leadsTo(theirs, known)) this.#answeredBy.add(from)
    else this.#onOld(from, sender)
    if (sender !== undefined) this.#onSender(from, sender)
  }

  tick(): void {
    const { nowMs, config, connected, self, hasChanged, isDormant } = this.context
    this.#judgeForks()
    // The answers show which members have not forked.
    if (this.context.isApart) return this.#hasGivenUp ? undefined : this.#askAll()
    if (this.#old !== undefined) this.#waitAsOld(this.#old)
    if (this.#hasStalled()) this.#countAtMs = undefined
    this.#countAtMs ??= nowMs + config.healthCheckIntervalMs
    const isDue = this.context.isDue(this.#countAtMs)
    if (isDue) this.#countAtMs = nowMs + config.healthCheckIntervalMs
    if (this.context.disk === 'unproven' && this.#isConfirmed()) this.context.disk = 'current'
    const { disk, mayStart } = this.context
    const [own, id] = [this.#countOf(self), isDormant ? undefined : this.#startId]
    // A process counts before it votes or starts a replica, so that its disk shows that it has gone on.
    const isFirst = id !== undefined && id !== own.starts?.at(-1)?.id
    if (disk === 'current' && (isFirst || (isDue && (hasChanged || this.#components.hasAwakeReplicas())))) {
      this.#remember({ member: self, ...nextCount(own, id) })
      this.context.hasChanged = false
      this.#sendToAll()
    }
    // A node that reaches no majority cannot check its disk. It starts its replicas anyway, because they cannot elect a leader alone.
    const isAlone = isDue && disk === 'unproven' && !this.context.isMajorityWithUs(this.#doubts.undoubted(connected))
    if (mayStart || isDormant || !(disk === 'current' || isAlone)) return
    this.#allowStarts(true)
  }

  /** Whether a majority knows no higher count. Nodes that have only just started may all be old, so they wait a moment for the rest. */
  #isConfirmed(): boolean {
    const { context } = this
    const confirming = this.#doubts.undoubted(this.#answeredBy)
    if (!context.isMajorityWithUs(confirming)) return false
    const proven = new Set([...confirming].filter((peerId) => this.#doubts.senders.get(peerId)?.disk !== 'unproven'))
    const hasAll = context.members.every(({ peerId }) => peerId === context.self.peerId || this.#answeredBy.has(peerId))
    this.#confirmedAtMs ??= context.nowMs + SETTLE_MS
    return hasAll || context.isMajorityWithUs(proven) || context.isDue(this.#confirmedAtMs)
  }

  /** Gives the store up if a majority has forked from what it remembers. The node stays apart while that may yet turn out. */
  #judgeForks(): void {
    const { context } = this
    if (this.#hasGivenUp) return
    const [{ forked, forkedShare }, wasApart] = [this.#doubts, context.isApart]
    context.isApart = forkedShare !== 'minority'
    if (wasApart && !context.isApart)
      for (const member of context.members) if (forked.includes(member.peerId)) this.#send(member.peerId, member)
    if (context.isApart && context.disk === 'current') context.disk = 'unproven'
    if (context.isApart) this.#allowStarts(false)
    const nodes = forked.map((peerId) => context.labelOf(peerId))
    if (forkedShare === 'majority')
      this.#giveUp('Most machines were set back, and have gone on without this one. The node joins as a new one', {
        nodes,
        advice: 'writes that only this node has stay in its quarantine for database.quarantine_retention',
      })
    else if (context.isApart && !wasApart)
      context.log('warn', 'Other machines were set back. This node waits until it knows whether they are a majority', {
        nodes,
        advice: 'start all nodes',
      })
  }

  #allowStarts(mayStart: boolean): void {
    if (this.context.mayStart === mayStart) return
    this.context.mayStart = mayStart
    this.#components.onMayStartChanged()
  }

  /** Whether the node that waits for the check of its disk has missed its ticks. It then waits again from now. */
  #hasStalled(): boolean {
    const { disk, mayStart, isDormant, nowMs } = this.context
    if (disk !== 'unproven' || mayStart || isDormant) return false
    const gapMs = nowMs - this.#tickedAtMs
    this.#tickedAtMs = nowMs
    this.context.isDue(nowMs + STALL_MS / 2)
    return gapMs > STALL_MS
  }

  #send(to: string, member: RosterMember): void {
    const { disk, isDormant, self } = this.context
    const message = { type: 'NODE_COUNT', member, ...this.#countOf(member) } as const
    // The peers of a dormant node may refuse a message with the sender.
    if (isDormant) return this.context.send(to, message)
    const [process, lineage] = [this.#startId, this.#lineage]
    const sender = { process, incarnation: self.incarnation, disk, seen: this.#seen, lineage }
    this.context.send(to, { ...message, sender })
  }

  get #startId(): string {
    this.#process ??= this.context.freshId().slice(-START_ID_CHARS)
    return this.#process
  }

  #sendToAll(): void {
    for (const peerId of this.context.liveMembers()) if (peerId !== this.context.self.peerId) this.sendCount(peerId)
  }

  /** Sends this node's count to all members, at most once in `retryMs`. */
  #askAll(): void {
    const { nowMs, config } = this.context
    if (!this.context.isDue(this.#askAtMs)) return
    this.#askAtMs = nowMs + config.retryMs
    this.#sendToAll()
  }

  get #lineage(): number {
    return lineageOf(this.context.roster?.epoch ?? 0)
  }

  /** Undefined for an unknown node, or for a node that has another store now. */
  #knownOf({ peerId, incarnation }: RosterMember): NodeCount | undefined {
    const known = this.#counts.get(peerId)
    return known?.member.incarnation === incarnation ? known : undefined
  }

  #countOf(member: RosterMember): Counted {
    const { count = 0, starts } = this.#knownOf(member) ?? {}
    return { count, ...(starts && { starts }) }
  }

  #remember(counted: NodeCount): void {
    const { peerId } = counted.member
    this.#counts.set(peerId, counted)
    this.context.persist(`count/${peerId}`, counted)
  }

  /** It is stored, because two old nodes that restart without the third would confirm each other. */
  #rememberOld(old: OldDisk): void {
    const { self } = this.context
    this.#old = old
    this.#remember({ member: self, ...this.#countOf(self), old })
  }

  #onOld(from: string, sender: Sender | undefined): void {
    const { context } = this
    if (context.disk === 'old') return
    context.disk = 'old'
    this.#allowStarts(false)
    // Below the level, nodes do not report their disks.
    if (sender === undefined) return this.#giveUp()
    this.#rememberOld({ lineage: Math.max(this.#lineage, sender.lineage), seen: this.#seen, newer: [] })
    context.log('warn', 'The disk of this machine is older than another node remembers', {
      known_to: context.labelOf(from),
      advice: 'if most machines were set back, start all nodes, and run `dbcluster network recover`',
    })
  }

  #onSender(from: string, sender: Sender): void {
    this.#components.clones.onHeard(from, sender.process)
    const old = this.#old
    // After the recovery, a disk that was old counts as current.
    if (old === undefined || sender.lineage > old.lineage) return
    const isNewer = sender.disk !== 'old' || (sender.seen - old.seen || (from > this.context.self.peerId ? 1 : -1)) > 0
    if (isNewer === old.newer.includes(from)) return
    this.#rememberOld({ ...old, newer: isNewer ? [...old.newer, from] : old.newer.filter((one) => one !== from) })
  }

  #waitAsOld(old: OldDisk): void {
    const { nowMs, members, connected, admitted } = this.context
    if (this.#hasGivenUp) return
    if (this.#lineage > old.lineage) return admitted ? this.#accept(old) : undefined
    this.#askAll()
    const current = members.filter(({ peerId, incarnation }) => {
      const sender = this.#doubts.senders.get(peerId)
      return connected.has(peerId) && sender?.disk === 'current' && sender.incarnation === incarnation
    })
    this.#giveUpAtMs = current.length > members.length / 2 ? (this.#giveUpAtMs ?? nowMs + SETTLE_MS) : undefined
    if (this.#giveUpAtMs !== undefined && this.context.isDue(this.#giveUpAtMs)) this.#giveUp()
  }

  #accept({ newer }: OldDisk): void {
    const { self } = this.context
    // The replicas come first. After a crash in between, the node would otherwise start all of them.
    this.#components.onAccepted(newer)
    this.#old = undefined
    this.#remember({ member: self, ...nextCount({ count: this.#countOf(self).count + COUNT_LEAP }, this.#startId) })
    this.context.disk = 'current'
    this.context.log('warn', 'An operator recovered the network: this node goes on with the older copy of its disk')
    this.#sendToAll()
  }

  #giveUp(message = SET_BACK_MESSAGE, fields = {}): void {
    this.#hasGivenUp = true
    this.context.log('error', message, fields)
    this.context.emit({ type: 'diskIsOld' })
  }
}

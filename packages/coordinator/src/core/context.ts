import { MetadataTable } from '@dbcluster/metadata'
import {
  type AcceptorEntry,
  type DatabaseRecord,
  DbClusterError,
  FIRST_LEVEL,
  type MetadataRecord,
  type NodeInfo,
  type NodeMessage,
  nodeLabel,
  type Roster,
  type RosterMember,
  recordKey,
} from '@dbcluster/protocol'
import { OLDEST_LEVEL } from '@dbcluster/protocol/internal'
import type { CoordinatorConfig } from './config.js'
import type { CoordinatorEffect, LogEffect } from './events.js'
import { AcceptorTable } from './network/consensus/acceptor-table.js'

/** Records in one gossip or direct message. */
const RECORDS_PER_MESSAGE = 100

/** Who a core is. */
export type ContextInit = Pick<CoreContext, 'config' | 'self' | 'host'>

/** The state that all parts of the core share, the input of the current step, and its effects. It knows none of the parts. */
export abstract class CoreContext {
  readonly config: CoordinatorConfig
  readonly self: RosterMember
  /** Where other nodes reach replicas here: a name or an address. */
  readonly host: string
  readonly table: MetadataTable
  readonly acceptors = new AcceptorTable()
  readonly connected = new Set<string>()
  /** The level that each connected node has announced. */
  readonly announcedLevels = new Map<string, number>()
  /** The level of the network. It is on disk before this node sends anything that depends on it. */
  level: number = FIRST_LEVEL
  roster: Roster | undefined
  /** What this node publishes about itself. */
  info: NodeInfo | undefined
  /** An operator empties this node. */
  isDraining = false
  /** Whether what is on this node's disk is its newest state: `SetBack` finds out. */
  disk: 'unproven' | 'current' | 'old' = 'unproven'
  /** Whether anything was written to the store since this node counted last. */
  hasChanged = false
  /** Whether replicas may start with what is on the disk. */
  mayStart = false
  /** The time of this step. */
  nowMs = 0
  /** The same by the wall clock, in milliseconds since 1970. Only the expiry of databases depends on it. */
  wallMs = 0
  /** The earliest deadline of any part. */
  nextMs = Number.POSITIVE_INFINITY
  /** 32 unguessable hex characters, new in each step. {@link freshId} makes ids of them. */
  entropy = ''
  /** What the current step has yielded so far. */
  protected effects: CoordinatorEffect[] = []
  protected freshIds = 0

  constructor({ config, self, host }: ContextInit) {
    this.config = config
    this.self = self
    this.host = host
    this.table = new MetadataTable({ actor: `${self.peerId}/${self.incarnation}` })
  }

  /** Whether a time has come. If not, the core is woken then. */
  isDue(atMs: number): boolean {
    this.nextMs = Math.min(this.nextMs, atMs)
    return this.nowMs >= atMs
  }

  /** 32 unguessable hex characters, different for each call. */
  freshId(): string {
    const tail = (Number.parseInt(this.entropy.slice(24), 16) + this.freshIds) % 2 ** 32
    this.freshIds += 1
    return this.entropy.slice(0, 24) + tail.toString(16).padStart(8, '0')
  }

  emit(effect: CoordinatorEffect): void {
    this.effects.push(effect)
  }

  log(level: LogEffect['level'], message: string, fields: LogEffect['fields'] = {}): void {
    this.emit({ type: 'log', level, message, fields })
  }

  persist(key: string, value: unknown): void {
    if (!key.startsWith('count/')) this.hasChanged = true
    this.emit({ type: 'persist', writes: [{ key, value }] })
  }

  /** To one node, ourselves included: the shell brings a message to ourselves back as an event. */
  send(to: string, message: NodeMessage): void {
    if (!this.refuses(to)) this.emit({ type: 'send', to, message })
  }

  /** Whether a connected node is known to be below the network's level. It gets no messages, and counts as down. */
  refuses(peerId: string): boolean {
    return (this.announcedLevels.get(peerId) ?? this.level) < this.level
  }

  sendToRoster(message: NodeMessage): void {
    for (const { peerId } of this.members) this.send(peerId, message)
  }

  get members(): readonly RosterMember[] {
    return this.roster?.members ?? []
  }

  isMember(peerId: string): boolean {
    return this.members.some((member) => member.peerId === peerId)
  }

  /** Whether this node, with the store it has now, is an acceptor. */
  get admitted(): boolean {
    const { peerId, incarnation } = this.self
    return this.members.some((member) => member.peerId === peerId && member.incarnation === incarnation)
  }

  /** Whether the network is too old for this release, or this node has not learnt its level. `dormancy.ts` lists what it does then. */
  get isDormant(): boolean {
    return this.level < OLDEST_LEVEL
  }

  /** Whether this node may vote: what it has promised before is on its disk. */
  get mayVote(): boolean {
    return this.admitted && this.disk === 'current'
  }

  /** The error of a node that may decide nothing. */
  notAdmitted(task: string): DbClusterError {
    return new DbClusterError('NOT_ADMITTED', `this node cannot ${task}: it is not yet admitted to its network`, {
      hint: 'ask another node, or check that one of discovery.bootstrap_peers can be reached and that a majority of the network is up',
    })
  }

  /** What logs and errors call a node. */
  labelOf(peerId: string): string {
    return nodeLabel(peerId, this.table.node(peerId)?.info.value.name)
  }

  /**
   * How full a node is: from 0, empty, to 1, full. Nodes with another SQLite than ours come after the full ones: it may understand a
   * statement that ours refuses, or the other way round.
   */
  loadOf(peerId: string): number {
    const [own, info] = [this.self.peerId, peerId].map((id) => this.table.node(id)?.info.value)
    if (info === undefined) return 0
    const hasOtherSqlite = own?.sqliteVersion && info.sqliteVersion && own.sqliteVersion !== info.sqliteVersion
    return info.databases / Math.max(1, info.maxDatabases) + (hasOtherSqlite ? 1 : 0)
  }

  /** Whether a node is this one, or connected. */
  isLive(peerId: string): boolean {
    return peerId === this.self.peerId || this.connected.has(peerId)
  }

  /**
   * This node's place in the roster, from 0 up to, not including, 1: waits that depend on it differ from node to node,
   * so that proposers do not chase each other, and are bounded however long the roster is.
   */
  get stagger(): number {
    const at = this.members.findIndex((member) => member.peerId === this.self.peerId)
    return Math.max(0, at) / Math.max(1, this.members.length)
  }

  /** Live members, in the roster's order. */
  liveMembers(): string[] {
    return this.members.map(({ peerId }) => peerId).filter((peerId) => this.isLive(peerId))
  }

  /** Whether so many votes, cast in this epoch, are a majority; none are once the roster has moved on. */
  isMajority(count: number, epoch: number): boolean {
    return this.roster?.epoch === epoch && count > this.roster.members.length / 2
  }

  /** Whether these nodes are a majority of the members together with this one. */
  isMajorityWithUs(peerIds: ReadonlySet<string>): boolean {
    const together = this.members.filter(({ peerId }) => peerId === this.self.peerId || peerIds.has(peerId))
    return together.length > this.members.length / 2
  }

  rememberAcceptor(entry: AcceptorEntry): void {
    this.acceptors.set(entry.name, entry)
    this.persist(`acceptor/${entry.name}`, entry)
  }

  /** Takes in records from elsewhere. */
  merge(records: readonly MetadataRecord[]): void {
    this.#keep(this.table.merge(records).changed)
  }

  /** This node has changed a record, unless there is none: all others learn of it. */
  share(changed: MetadataRecord | undefined): void {
    if (changed !== undefined) this.#keep([changed], { type: 'METADATA_UPDATE', records: [changed] })
  }

  /** Records that changed are on disk first. Then the shell, the other nodes and the other parts of the core learn of them. */
  #keep(changed: readonly MetadataRecord[], news?: NodeMessage): void {
    for (const record of changed) {
      this.persist(`record/${recordKey(record)}`, record)
      this.emit({ type: 'recordChanged', record })
    }
    if (news !== undefined) {
      const live = this.liveMembers()
      for (const peerId of live) if (peerId !== this.self.peerId) this.send(peerId, news)
      // Gossip costs each node as much as several messages, and reaches those that are not connected.
      if (live.length < this.members.length) this.emit({ type: 'publish', message: news })
    }
    for (const record of changed) if (record.kind === 'database') this.onDatabaseChanged(record)
  }

  /** Called for each database record that changed, within the step that changed it. */
  protected abstract onDatabaseChanged(record: DatabaseRecord): void

  /** Sends records to one node, in messages of bounded size. */
  sendRecords(to: string, records: readonly MetadataRecord[]): void {
    for (let at = 0; at < records.length; at += RECORDS_PER_MESSAGE)
      this.send(to, { type: 'METADATA_UPDATE', records: records.slice(at, at + RECORDS_PER_MESSAGE) })
  }

  /** A database that can be used: chosen for good and not deleted. */
  usable(name: string): DatabaseRecord | undefined {
    const record = this.table.database(name)
    return record?.established && !record.deleted ? record : undefined
  }
}

/** One job of the core. A part that needs other parts gets them in its constructor. */
export abstract class Part {
  protected readonly context: CoreContext

  constructor(context: CoreContext) {
    this.context = context
  }
}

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
  OLDEST_LEVEL,
  type Roster,
  type RosterMember,
  recordKey,
} from '@dbcluster/protocol'
import type { CallerResult } from './caller-requests.js'
import type { CoordinatorConfig } from './config.js'
import type { CoordinatorEffect, LogEffect } from './events.js'
import { AcceptorTable } from './network/consensus/acceptor-table.js'
import { UnstoredReports } from './unstored-reports.js'
import { UNWRITTEN, type WrittenFiles } from './written-files.js'

/** Records in one gossip or direct message. */
const RECORDS_PER_MESSAGE = 100

/** The configuration and the identity of a core. */
export type ContextInit = Pick<CoreContext, 'config' | 'self' | 'host'> & { readonly files?: WrittenFiles | undefined }

/** The state that all parts of the core share, the input of the current step, and its effects. It knows none of the parts. */
export abstract class CoreContext {
  readonly config: CoordinatorConfig
  readonly self: RosterMember
  /** Where other nodes reach replicas here: a name or an address. */
  readonly host: string
  readonly files: WrittenFiles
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
  /** Whether an operator is draining this node. */
  isDraining = false
  /** Whether the disk has the newest state of this node, or is an older copy. `SetBack` decides this. */
  disk: 'unproven' | 'current' | 'old' = 'unproven'
  /** Whether the store was written since `SetBack` last incremented this node's counter. */
  hasChanged = false
  /** Whether replicas may start with what is on the disk. */
  mayStart = false
  /** Whether this disk may be from a time that most nodes have abandoned. The node then sends them only its level and counts. */
  isApart = false
  /** The time of this step. */
  nowMs = 0
  /** The time of this step by the wall clock, in milliseconds since 1970. It deletes nothing. */
  wallMs = 0
  /** The time that the clocks of a majority have reached; 0 if that is unknown. Databases expire by it. */
  reachedMs = 0
  /** The earliest deadline of any part. */
  nextMs = Number.POSITIVE_INFINITY
  /** 32 unguessable hex characters, new in each step. {@link freshId} makes ids of them. */
  entropy = ''
  /** The effects of the current step so far. */
  protected effects: CoordinatorEffect[] = []
  protected freshIds = 0
  readonly #unstored = new UnstoredReports()

  constructor({ config, self, host, files = UNWRITTEN }: ContextInit) {
    this.files = files
    this.config = config
    this.self = self
    this.host = host
    this.table = new MetadataTable({ actor: `${self.peerId}/${self.incarnation}` })
  }

  /** Whether `atMs` has been reached. Also schedules a tick for that time. */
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

  /** Answers a caller on this node. */
  answer(askId: string, result: CallerResult): void {
    this.emit({ type: 'answer', askId, result })
  }

  log(level: LogEffect['level'], message: string, fields: LogEffect['fields'] = {}): void {
    this.emit({ type: 'log', level, message, fields })
  }

  persist(key: string, value: unknown): void {
    this.#storeReports()
    this.#write(key, value)
  }

  /** Stores the reports of other nodes that have waited long enough. */
  protected storeDueReports(): void {
    if (this.isDue(this.#unstored.dueMs)) this.#storeReports()
  }

  #storeReports(): void {
    for (const record of this.#unstored.take()) this.#write(`record/${recordKey(record)}`, record)
  }

  #write(key: string, value: unknown): void {
    if (!key.startsWith('count/')) this.hasChanged = true
    this.emit({ type: 'persist', writes: [{ key, value }] })
  }

  /** Sends a message to one node. If that is this node, the shell delivers the message as an event. */
  send(to: string, message: NodeMessage): void {
    if (this.isApart && to !== this.self.peerId && message.type !== 'NODE_COUNT' && message.type !== 'NODE_LEVEL')
      return
    if (!this.refuses(to)) this.emit({ type: 'send', to, message })
  }

  /** Whether a connected node is known to be below the network's level. It gets no messages, and counts as down. */
  refuses(peerId: string): boolean {
    return (this.announcedLevels.get(peerId) ?? this.level) < this.level
  }

  sendToRoster(message: NodeMessage): void {
    for (const { peerId } of this.members) this.send(peerId, message)
  }

  /** The names in `discovery.founders`. */
  get founders(): readonly string[] {
    return this.config.founders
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

  /** Whether this node may vote: it is admitted, and its disk has all its earlier promises. */
  get mayVote(): boolean {
    return this.admitted && this.disk === 'current'
  }

  /** The error for a task that this node cannot do before its admission. */
  notAdmitted(task: string): DbClusterError {
    return new DbClusterError('NOT_ADMITTED', `this node cannot ${task}: it is not yet admitted to its network`, {
      hint: 'ask another node, or check that one of discovery.bootstrap_peers can be reached and that a majority of the network is up',
    })
  }

  /** The name of a node in logs and errors. */
  labelOf(peerId: string): string {
    return nodeLabel(peerId, this.table.node(peerId)?.info.value.name)
  }

  /**
   * How full a node is, from 0 (empty) to 1 (full). A node with a different SQLite version gets 1 more, so it is chosen last. One
   * version may accept a statement that the other refuses.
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
   * This node's position in the roster, as a fraction in [0, 1). Proposers scale their waits by it, so they do not keep
   * overtaking each other. A fraction keeps the waits bounded for a roster of any size.
   */
  get stagger(): number {
    const at = this.members.findIndex((member) => member.peerId === this.self.peerId)
    return Math.max(0, at) / Math.max(1, this.members.length)
  }

  /** Live members, in the roster's order. */
  liveMembers(): string[] {
    return this.members.map(({ peerId }) => peerId).filter((peerId) => this.isLive(peerId))
  }

  /** Whether `count` votes are a majority of the roster. Always false if `epoch` is not the current epoch. */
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

  /** Merges records from another node. All that they say is on disk before the next message leaves. */
  merge(records: readonly MetadataRecord[]): void {
    this.#storeReports()
    this.#keep(this.table.merge(records))
  }

  /** Like {@link merge}, for an update whose sender expects no response. */
  mergeUpdate(records: readonly MetadataRecord[]): void {
    const before = new Map(records.map(recordKey).map((key) => [key, this.table.get(key)]))
    const mayWait = (record: MetadataRecord): boolean =>
      this.#unstored.defer(before.get(recordKey(record)), record, this.nowMs)
    this.#keep(this.table.merge(records), undefined, mayWait)
  }

  /** Stores a record that this node has changed, and sends it to all other nodes. */
  share(changed: MetadataRecord | undefined): void {
    if (changed !== undefined) this.#keep([changed], { type: 'METADATA_UPDATE', records: [changed] })
  }

  /** Like {@link share}, for a change that only one node needs at once. */
  shareWith(peerId: string, changed: MetadataRecord | undefined): void {
    if (changed === undefined) return
    this.#keep([changed])
    if (peerId !== this.self.peerId) this.sendRecords(peerId, [changed])
  }

  /** Stores changed records, and then notifies the shell, the other nodes and the other parts of the core. */
  #keep(changed: readonly MetadataRecord[], news?: NodeMessage, mayWait?: (record: MetadataRecord) => boolean): void {
    for (const record of changed) {
      if (!mayWait?.(record)) this.persist(`record/${recordKey(record)}`, record)
      this.emit({ type: 'recordChanged', record })
    }
    if (news !== undefined && !this.isApart) {
      const live = this.liveMembers()
      for (const peerId of live) if (peerId !== this.self.peerId) this.send(peerId, news)
      // Gossip costs each node as much as several direct messages, so use it only to reach members that are not connected.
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

  /** The record of a database, if it is established and not deleted. */
  usable(name: string): DatabaseRecord | undefined {
    const record = this.table.database(name)
    return record?.established && !record.deleted ? record : undefined
  }
}

/** A part of the core with one responsibility. It gets the other parts that it needs in its constructor. */
export abstract class Part {
  protected readonly context: CoreContext

  constructor(context: CoreContext) {
    this.context = context
  }
}

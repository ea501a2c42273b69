import { effectiveReplicas, settingsOf } from '@dbcluster/metadata'
import {
  type DatabaseRecord,
  finalName,
  type NodeMessage,
  type Placement,
  type ReplicaAssignment,
  type ReplicaState,
  type StopRecord,
} from '@dbcluster/protocol'
import type { CoreContext } from '../context.js'
import type { Creations } from '../database/creation/creations.js'
import type { CoordinatorEffect, LocalReplica, LogEffect } from '../events.js'
import type { Leases } from '../network/consensus/leases.js'
import type { Health } from '../network/health.js'
import type { Sync } from '../network/sync.js'
import { currentStop } from '../written-files.js'
import { type Findings, lastingFindings, withoutUndefined } from './findings.js'
import type { Integrity } from './integrity.js'
import { NEVER, type Replica, type ReplicaKey, type Report, runOf } from './replica.js'
import type { Watch } from './watch.js'

/** The replicas of this node, as rules and handlers see them. */
export interface LocalReplicas {
  readonly size: number
  /** Newcomers that wait for the request to join. */
  readonly warmCount: number
  /** Replacements that this node leads at the moment. */
  readonly repairsInProgress: number
  /** The replica of this name. With a key, only if it belongs to that cluster. */
  get(about: string | ReplicaKey): Replica | undefined
  /** How many replicas are in this phase. */
  count(phase: Replica['phase']): number
  /** The replicas in these phases. The cost grows with their number, so avoid `asleep`. */
  inPhase(...phases: readonly Replica['phase'][]): readonly Replica[]
  /** Replicas that run, or are meant to. */
  awake(): readonly Replica[]
  /** Applies an event to a replica, and reconciles it. Does nothing if there is no such replica. */
  update(about: string | ReplicaKey, apply?: (pass: ReconcileContext) => void): void
  /** Adds a replica, and reconciles it. */
  begin(replica: Replica, apply?: (pass: ReconcileContext) => void): void
  forget(name: string): void
}

/** This node's places for awake replicas, as rules and handlers see them. */
export interface AwakePlaces {
  /** Whether a replica may take a place without queuing: enough places and turns are free, and no replica waits. */
  readonly hasPlenty: boolean
  /** Whether at most one place is free. */
  readonly isFull: boolean
  /** Whether few enough databases are falling asleep for one more to begin. */
  readonly mayStop: boolean
  /** How long a replica would wait for its turn, if a query wanted it now. */
  expectedWaitMs(name: string): number
  /** Notes whether the replica has a place after this pass, or waits for one. */
  track(pass: ReconcileContext): void
  forget(name: string): void
}

/** The components that the code for local replicas uses. Each function picks those that it needs. */
export interface Hosting {
  readonly context: CoreContext
  readonly replicas: LocalReplicas
  readonly places: AwakePlaces
  readonly health: Pick<Health, 'isDead' | 'misses' | 'awaitsZone'>
  readonly sync: Pick<Sync, 'synced'>
  readonly leases: Pick<Leases, 'all' | 'has' | 'begin' | 'take' | 'release'>
  readonly creations: Pick<Creations, 'of' | 'resolve'>
}

/**
 * One pass over one replica: its state, what is known of its database, and the decisions so far. `Replicas` stores, reports and
 * carries out the decisions after the pass.
 */
export class ReconcileContext {
  replica: Replica
  readonly hosting: Hosting
  readonly context: CoreContext
  /** The record with the replica's name, even if it is deleted or not established. */
  readonly known: DatabaseRecord | undefined
  /** The record of the replica's database; undefined unless it is usable and describes the replica's cluster. */
  readonly record: DatabaseRecord | undefined
  /**
   * Whether an operator has recovered the database from this replica, and no placement shows that yet. The other replicas then
   * belong to an abandoned lineage.
   */
  readonly isAhead: boolean
  /**
   * Whether this replica is a successor whose cluster has replaced the database. The replica is renamed as soon as the database's
   * name is free on this node. Until then, `known` may already describe the next successor.
   */
  readonly hasSucceeded: boolean
  readonly placed: readonly ReplicaAssignment[]
  /** The placed replicas on other nodes. */
  readonly others: readonly ReplicaAssignment[]

  /** Effects that the node carries out after it has written the changes to disk. */
  readonly effects: CoordinatorEffect[] = []
  /** What this node reports about the replica after this pass. */
  reported: Report | undefined
  /** A new placement to publish after this pass. */
  placement: Placement | undefined
  /** When this node reconciles the replica next, unless an event comes first. */
  nextMs = NEVER

  constructor(hosting: Hosting, replica: Replica) {
    const { context } = hosting
    const { name, clusterId, assignment, recovery = 0 } = replica.saved
    this.hosting = hosting
    this.context = context
    this.replica = replica
    this.known = context.table.database(name)
    const record = context.usable(name)
    this.record = record?.decree.clusterId === clusterId ? record : undefined
    const final = finalName(name)
    this.hasSucceeded = final !== name && context.usable(final)?.decree.clusterId === clusterId
    this.isAhead = (record?.placement?.recovery ?? 0) < recovery
    const placed = this.isAhead ? [assignment] : this.record && effectiveReplicas(this.record)
    this.placed = (this.record && placed) ?? []
    this.others = this.placed.filter(({ peerId }) => peerId !== context.self.peerId)
  }

  get saved(): LocalReplica {
    return this.replica.saved
  }

  get nowMs(): number {
    return this.context.nowMs
  }

  /** The database's own `hibernation_timeout`, or else that of this node. With 0, idleness does not put it to sleep. */
  get hibernationTimeoutMs(): number {
    return settingsOf(this.record).hibernationTimeoutMs ?? this.context.config.hibernationTimeoutMs
  }

  /** What a node reports about its replica of this cluster. */
  stateOf(peerId: string): ReplicaState | undefined {
    const state = this.known?.replicas[peerId]?.value
    return state?.clusterId === this.saved.clusterId ? state : undefined
  }

  /** What the other nodes report. */
  get states(): readonly ReplicaState[] {
    return this.others.flatMap(({ peerId }) => this.stateOf(peerId) ?? [])
  }

  /** How many replicas are a majority. */
  get majority(): number {
    return Math.floor(this.placed.length / 2) + 1
  }

  /** How many other replicas serve in this replica's run, or in a later one. */
  get activeOthers(): number {
    return this.others.filter(({ peerId }) => {
      const state = this.stateOf(peerId)
      return state?.status === 'active' && runOf(state) >= this.saved.run && this.context.isLive(peerId)
    }).length
  }

  /** Whether the others have a majority among themselves. */
  get isServedWithout(): boolean {
    return this.activeOthers >= this.majority
  }

  /** Whether all other replicas have stopped in this run or a later one. Lost replicas and dead nodes do not count. */
  get haveOthersStopped(): boolean {
    return this.others.every(({ peerId }) => {
      const state = this.stateOf(peerId)
      const hasStopped = state?.status === 'stopped' && runOf(state) >= this.saved.run
      return hasStopped || state?.status === 'lost' || this.hosting.health.isDead(peerId)
    })
  }

  /**
   * The stop record of a sleeping replica, if it is certain to be current. The node must first have synced its metadata. If the
   * disk is an older copy, that metadata shows a later run, and the result is undefined.
   */
  get stopped(): StopRecord | undefined {
    const { record, saved, replica, context } = this
    if (replica.phase !== 'asleep' || record === undefined || !this.hosting.sync.synced) return undefined
    // The replica may have stopped in this pass. Its report is then not in the record yet.
    const reported = this.reported ? { ...this.reported, run: saved.run } : this.stateOf(context.self.peerId)
    const holds = reported?.status === 'stopped' && runOf(reported) === saved.run
    return holds ? currentStop(context.files, saved) : undefined
  }

  /** Where the replica's log ends, if it has taken deltas in its present sleep. */
  get writtenIndex(): number | undefined {
    const current = this.replica.phase === 'asleep' ? currentStop(this.context.files, this.saved) : undefined
    return current === this.saved.stopped ? undefined : current?.lastIndex
  }

  /** What this node reports about the replica in its present run, after this pass. */
  get own(): Report | undefined {
    const state = this.stateOf(this.context.self.peerId)
    return this.reported ?? (state !== undefined && runOf(state) === this.saved.run ? state : undefined)
  }

  /** Names the replica's present sleep or awake period. Each delta begins a new one, because the files change. */
  get period(): string {
    return `${this.saved.run} ${this.writtenIndex ?? this.replica.phase}`
  }

  get integrity(): Integrity {
    const { period, replica } = this
    return replica.integrity?.period === period ? replica.integrity : { period }
  }

  /** Whether `atMs` has been reached. If not, schedules another pass for that time. */
  isDue(atMs: number): boolean {
    if (this.nowMs >= atMs) return true
    this.nextMs = Math.min(this.nextMs, atMs)
    return false
  }

  /** A number for a question. It differs from all others, also from those before a restart of this node. */
  freshNumber(): number {
    return Number.parseInt(this.context.freshId().slice(-12), 16) + 1
  }

  become(change: Partial<Replica>): void {
    // If a literal begins with a spread and then adds a field, Node.js 20 gives each result a hidden class of its own: 4 KB of garbage.
    this.replica = { wish: undefined, ...this.replica, ...change }
  }

  /** Updates what this node has observed of the replica's Raft cluster. */
  watch(change: Partial<Watch>): void {
    this.become({ watch: { ...this.replica.watch, ...change } })
  }

  noteIntegrity(change: Partial<Integrity>): void {
    this.become({ integrity: { ...this.integrity, ...change } })
  }

  /** Updates the stored state of the replica. It is written after this pass. */
  save(change: Partial<LocalReplica>): void {
    this.become({ saved: { ...this.saved, ...change } })
  }

  /** Publishes the replica's state after this pass. The field `move` is kept until this node hosts a new replica of the database. */
  report(reported: Report): void {
    const isNew = this.saved.role === 'warm' || this.saved.role === 'copy'
    const move = isNew ? undefined : this.stateOf(this.context.self.peerId)?.move
    const { stopped, run } = this.saved
    const value = reported.status === 'stopped' && stopped?.run === run ? stopped.checksum : undefined
    const checksum = value === undefined ? undefined : { lastIndex: stopped?.lastIndex ?? 0, value }
    // The next run may begin later in this pass. The report must name the run that has stopped, or other nodes would end the new run.
    const ended = reported.status === 'stopped' ? { run } : {}
    const lasting = lastingFindings(this.own, reported.status)
    this.reported = withoutUndefined({ move, checksum, ...ended, ...lasting, ...reported })
  }

  /** Changes findings in the replica's report. Does nothing before the first report of its run. */
  publish(change: Findings): void {
    const { own } = this
    if (own === undefined) return
    const { status, error, seenEpoch } = own
    this.report(withoutUndefined({ status, error, seenEpoch }))
    this.reported = withoutUndefined({ status, ...this.reported, ...change })
  }

  /** Sends a message at once, before the changes of this pass are on disk. */
  send(peerId: string, message: NodeMessage): void {
    this.context.send(peerId, message)
  }

  /** Sends a message to the nodes of the other replicas. */
  sendOthers(message: NodeMessage): void {
    for (const { peerId } of this.others) this.send(peerId, message)
  }

  log(level: LogEffect['level'], message: string, fields: LogEffect['fields'] = {}): void {
    this.context.log(level, message, { database: this.saved.name, ...fields })
  }

  emit(effect: CoordinatorEffect): void {
    this.effects.push(effect)
  }
}

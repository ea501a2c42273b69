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
  /** The replicas in these phases. The cost is that of the result, so avoid `asleep`. */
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
  /** No replica waits, and one may take a place without the queue. */
  readonly hasPlenty: boolean
  /** Notes whether the replica has a place after this pass, or waits for one. */
  track(pass: ReconcileContext): void
  forget(name: string): void
}

/** What the code for this node's replicas works with. A function picks what it needs. */
export interface Hosting {
  readonly context: CoreContext
  readonly replicas: LocalReplicas
  readonly places: AwakePlaces
  readonly health: Pick<Health, 'isDead' | 'misses'>
  readonly sync: Pick<Sync, 'synced'>
  readonly leases: Pick<Leases, 'all' | 'has' | 'begin' | 'take' | 'release'>
  readonly creations: Pick<Creations, 'resolve' | 'lacksSeal'>
}

/**
 * One pass over one replica: its state, what is known of its database, and the decisions so far. `Replicas` stores, reports and
 * carries out the decisions after the pass.
 */
export class ReconcileContext {
  replica: Replica
  readonly hosting: Hosting
  readonly context: CoreContext
  /** The record of its name, in any state. */
  readonly known: DatabaseRecord | undefined
  /** Its database; undefined while that cannot be used, or is of another cluster. */
  readonly record: DatabaseRecord | undefined
  /**
   * An operator has recovered the database from this replica, and no placement shows that yet. The others belong to a history
   * that was given up.
   */
  readonly isAhead: boolean
  /**
   * It was made to take the place of a database, and its cluster was chosen for that: now it is the database. It gets its name
   * as soon as that is free here. Meanwhile the record of its present name may describe the next successor.
   */
  readonly hasSucceeded: boolean
  readonly placed: readonly ReplicaAssignment[]
  /** The placed replicas on other nodes. */
  readonly others: readonly ReplicaAssignment[]

  /** Effects that the node carries out after it has written the changes to disk. */
  readonly effects: CoordinatorEffect[] = []
  /** What this node reports about the replica after this pass. */
  reported: Report | undefined
  /** The members of its cluster, where the others do not know them yet. */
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

  /** How many other replicas serve in its run, or a later one. */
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

  /** Whether all others that live have stopped in its run, or a later one. */
  get haveOthersStopped(): boolean {
    return this.others.every(({ peerId }) => {
      const state = this.stateOf(peerId)
      const hasStopped = state?.status === 'stopped' && runOf(state) >= this.saved.run
      return hasStopped || state?.status === 'lost' || this.hosting.health.isDead(peerId)
    })
  }

  /**
   * How it stood when it fell asleep, if this node can vouch for that. A node that was set back to an older state of its disk finds, once
   * it has compared its metadata, that it reported a later run.
   */
  get stopped(): StopRecord | undefined {
    const { record, saved, replica, context } = this
    if (replica.phase !== 'asleep' || record === undefined || !this.hosting.sync.synced) return undefined
    // It may have stopped in this pass, which is reported only afterwards.
    const reported = this.reported ? { ...this.reported, run: saved.run } : this.stateOf(context.self.peerId)
    const holds = reported?.status === 'stopped' && runOf(reported) === saved.run && saved.stopped?.run === saved.run
    return holds ? saved.stopped : undefined
  }

  /** Whether a time has come. If not, the replica is reconciled again then. */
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
    this.replica = { ...this.replica, ...change }
  }

  /** Changes what is known of its cluster. */
  watch(change: Partial<Watch>): void {
    this.become({ watch: { ...this.replica.watch, ...change } })
  }

  /** Changes what is on disk. */
  save(change: Partial<LocalReplica>): void {
    this.become({ saved: { ...this.saved, ...change } })
  }

  /** Publishes the replica's state after this pass. The mark of a move stays, until another replica takes this one's place. */
  report(reported: Report): void {
    const move = this.saved.role === 'warm' ? undefined : this.stateOf(this.context.self.peerId)?.move
    this.reported = move === undefined ? reported : { move, ...reported }
  }

  /** Before anything is on disk. */
  send(peerId: string, message: NodeMessage): void {
    this.context.send(peerId, message)
  }

  /** To the nodes of the other replicas. */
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

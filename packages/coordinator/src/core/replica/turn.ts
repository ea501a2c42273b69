import { effectiveReplicas } from '@dbcluster/metadata'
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
import type { Watch } from '../database/repair/watch.js'
import type { CoordinatorEffect, LocalReplica, LogEffect } from '../events.js'
import { NEVER, type Replica, runOf, type Told } from './replica.js'

/**
 * One replica while this node decides about it, and what is known of its database. Nothing is done yet: `Replicas` writes down, tells the
 * others and carries out what comes of it.
 */
export class Turn {
  replica: Replica
  readonly context: CoreContext
  /** Whatever is known of its name. */
  readonly known: DatabaseRecord | undefined
  /** Its database; undefined while that cannot be used, or is of another cluster. */
  readonly record: DatabaseRecord | undefined
  /**
   * An operator has recovered the database from this replica, and nobody has heard of that yet: the others are of a history
   * that was given up.
   */
  readonly isAhead: boolean
  /**
   * It was made to take the place of a database, and its cluster was chosen for that: now it is the database. It gets its name
   * as soon as that is free here. Meanwhile the record of its present name may tell of the next successor.
   */
  readonly hasSucceeded: boolean
  readonly placed: readonly ReplicaAssignment[]
  /** The placed replicas on other nodes. */
  readonly others: readonly ReplicaAssignment[]

  /** Effects that the node carries out after it has written the changes to disk. */
  readonly effects: CoordinatorEffect[] = []
  /** What this node tells the others about the replica. */
  told: Told | undefined
  /** The members of its cluster, where the others do not know them yet. */
  placement: Placement | undefined
  /** When this node reconciles the replica next, unless an event comes first. */
  nextMs = NEVER

  constructor(context: CoreContext, replica: Replica) {
    const { name, clusterId, assignment, recovery = 0 } = replica.saved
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

  /** What a node says of its replica of this cluster. */
  stateOf(peerId: string): ReplicaState | undefined {
    const state = this.known?.replicas[peerId]?.value
    return state?.clusterId === this.saved.clusterId ? state : undefined
  }

  /** What the other nodes say. */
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
      return hasStopped || state?.status === 'lost' || this.context.parts.health.isDead(peerId)
    })
  }

  /**
   * How it stood when it fell asleep, if this node can vouch for that. A node that was set back to an older state of its disk finds, once
   * it has compared its metadata, that it told the others of a later run.
   */
  get stopped(): StopRecord | undefined {
    const { record, saved, replica, context } = this
    if (replica.phase !== 'asleep' || record === undefined || !context.parts.sync.synced) return undefined
    // It may have stopped in this turn. This node tells the others when the turn is over.
    const told = this.told ? { ...this.told, run: saved.run } : this.stateOf(context.self.peerId)
    const holds = told?.status === 'stopped' && runOf(told) === saved.run && saved.stopped?.run === saved.run
    return holds ? saved.stopped : undefined
  }

  /** Whether a time has come. If not, the replica is looked at again then. */
  isDue(atMs: number): boolean {
    if (this.nowMs >= atMs) return true
    this.nextMs = Math.min(this.nextMs, atMs)
    return false
  }

  /** Tells one question from all others, also from those of an earlier life of this node. */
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

  /** Tells everybody how the replica does from now on. */
  tell(told: Told): void {
    this.told = told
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

  do(effect: CoordinatorEffect): void {
    this.effects.push(effect)
  }
}

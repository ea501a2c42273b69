import { type DatabaseRecord, finalName, isSharedLog, type Placement, successorName } from '@dbcluster/protocol'
import { type CoreContext, Part } from '../context.js'
import { Deadlines } from '../deadlines.js'
import type { LocalReplica } from '../events.js'
import { withSurvivors } from '../places/survivors.js'
import { adopt } from '../replica/arriving.js'
import { type Hosting, type LocalReplicas, ReconcileContext } from '../replica/reconcile-context.js'
import { foundReplica, type Replica, type ReplicaKey } from '../replica/replica.js'
import { report } from '../replica/report.js'
import { UNKNOWN } from '../replica/verifying.js'
import { upgradeReplica } from '../upgrader.js'
import { reconcile } from './reconcile.js'

/** How many sleeping replicas are reconciled in one batch after `onChange`. A batch of this size takes a few milliseconds. */
const SLEEPERS_PER_STEP = 200

/**
 * Manages the replicas of this node. After an event, {@link reconcile} decides what the affected replica does next.
 * This class then stores the replica's new state, reports that state to the other nodes, and emits the effects, in this order.
 *
 * Sleeping replicas must be cheap, because most replicas sleep. They have no timers, and only {@link onStarted} and {@link onChange} visit them all.
 */
export class Replicas extends Part implements LocalReplicas {
  readonly #replicas = new Map<string, Replica>()
  /** An index of `#replicas` by phase. */
  readonly #phases: Readonly<Record<Replica['phase'], Map<string, Replica>>> = {
    found: new Map(),
    forming: new Map(),
    up: new Map(),
    stopping: new Map(),
    asleep: new Map(),
    lost: new Map(),
    removing: new Map(),
  }
  readonly #warm = new Set<string>()
  readonly #logs = new Set<string>()
  /** The time at which each replica must be reconciled next. */
  readonly #deadlines = new Deadlines()
  /** Sleeping replicas that were not reconciled since the last {@link onChange}. */
  readonly #stale = new Set<string>()
  #sweepAtMs = 0
  readonly #hosting: Hosting

  constructor(
    context: CoreContext,
    memory: readonly LocalReplica[],
    components: Omit<Hosting, 'context' | 'replicas'>,
  ) {
    super(context)
    this.#hosting = { context, replicas: this, ...components }
    const found = memory.map((stored) => foundReplica(upgradeReplica(stored)))
    for (const replica of withSurvivors(context, found)) this.#store(replica)
  }

  /** The number of replicas, without those of shared logs. */
  get size(): number {
    return this.#replicas.size - this.#logs.size
  }

  get warmCount(): number {
    return this.#warm.size
  }

  /** The number of replicas whose next reconciliation is scheduled. */
  get deadlineCount(): number {
    return this.#deadlines.size
  }

  get(about: string | ReplicaKey): Replica | undefined {
    if (typeof about === 'string') return this.#replicas.get(about)
    const replica = this.#replicas.get(about.name)
    return replica?.saved.clusterId === about.clusterId ? replica : undefined
  }

  count(phase: Replica['phase']): number {
    return this.#phases[phase].size
  }

  inPhase(...phases: readonly Replica['phase'][]): readonly Replica[] {
    return phases.flatMap((phase) => [...this.#phases[phase].values()])
  }

  awake(): readonly Replica[] {
    return this.inPhase('up')
  }

  get repairsInProgress(): number {
    return this.awake().filter(({ watch }) => watch.repair !== undefined).length
  }

  /** Reconciles all replicas at startup, before any other event. This reserves their ports, and makes requests wait until the replicas are ready. */
  onStarted(): void {
    // Some rqlited processes may have survived the node's restart. Count them toward `max_awake` first, before other replicas use up that limit.
    for (const replica of this.inPhase('found'))
      if (replica.hasPlace) this.#hosting.places.track(new ReconcileContext(this.#hosting, replica))
    for (const name of [...this.#replicas.keys()]) this.update(name)
    for (const record of this.context.table.databases()) if (!this.#replicas.has(record.name)) this.onRecord(record)
  }

  /** Reconciles all replicas after a change that affects the whole node. Sleeping replicas are done in batches, to avoid delaying other events. */
  onChange(): void {
    for (const name of this.#phases.asleep.keys()) this.#stale.add(name)
    for (const { saved } of this.inPhase('found', 'forming', 'up', 'stopping', 'lost', 'removing')) this.onRecord(saved)
    if (this.#stale.size > 0) this.context.isDue(this.#sweepAtMs)
  }

  /** Called when this node's metadata has caught up with a majority. Only then can the node decide what to do with unknown replica directories. */
  onSynced(): void {
    this.onChange()
    this.context.emit({ type: 'findReplicas', except: [...this.#replicas.keys()] })
  }

  /** Reconciles a database's local replica after its record has changed. Also reconciles `NAME.next`, a database being built to replace `NAME`. */
  onRecord({ name }: Pick<DatabaseRecord, 'name'>): void {
    for (const either of [successorName(finalName(name)), finalName(name)]) {
      const record = this.context.table.database(either)
      if (this.#replicas.has(either)) this.update(either)
      else if (record !== undefined) adopt(this.#hosting, record)
    }
  }

  onRemoved(key: ReplicaKey): void {
    const replica = this.get(key)
    if (replica === undefined) return
    if (replica.failures > 0)
      this.context.log('info', 'A replica was removed after earlier attempts had failed', { database: key.name })
    this.forget(key.name)
    this.context.persist(`replica/${key.name}`, undefined)
    this.onRecord(key)
  }

  tick(): void {
    const { context } = this
    if (context.isDue(this.#deadlines.firstMs))
      for (const name of this.#deadlines.takeDue(context.nowMs)) this.update(name)
    if (this.#stale.size > 0 && context.isDue(this.#sweepAtMs)) this.#sweep()
  }

  update(about: string | ReplicaKey, apply?: (pass: ReconcileContext) => void): void {
    const replica = this.get(about)
    if (replica === undefined) return
    // Keep events in order. If `onChange` has queued this replica for reconciliation, reconcile it before applying the new event.
    if (this.#stale.delete(replica.saved.name) && apply !== undefined) {
      this.update(about)
      return this.update(about, apply)
    }
    const pass = new ReconcileContext(this.#hosting, replica)
    apply?.(pass)
    reconcile(pass)
    this.#hosting.places.track(pass)
    this.#settle(replica, pass)
  }

  /** A replica as the rules see it, for a caller that changes nothing. */
  inspect(name: string): ReconcileContext | undefined {
    const replica = this.get(name)
    return replica && new ReconcileContext(this.#hosting, replica)
  }

  begin(replica: Replica, apply?: (pass: ReconcileContext) => void): void {
    this.#store(replica)
    this.update(replica.saved.name, apply)
  }

  /** Removes a replica from memory. Callers that wait for it get an answer, because its deadlines go with it. */
  forget(name: string): void {
    const { verifiers = [] } = this.get(name) ?? {}
    for (const { askId } of verifiers) this.context.answer(askId, { ok: true, ...UNKNOWN })
    this.#hosting.places.forget(name)
    for (const index of [
      this.#replicas,
      this.#warm,
      this.#logs,
      this.#deadlines,
      this.#stale,
      ...Object.values(this.#phases),
    ])
      index.delete(name)
  }

  #sweep(): void {
    let left = SLEEPERS_PER_STEP
    for (const name of this.#stale) {
      if (left === 0) {
        this.#sweepAtMs = this.context.nowMs + 1
        return
      }
      left -= 1
      this.onRecord({ name })
    }
  }

  #store(replica: Replica): void {
    const { name, role } = replica.saved
    const before = this.#replicas.get(name)
    if (before === replica) return
    if (before !== undefined && before.phase !== replica.phase) this.#phases[before.phase].delete(name)
    this.#replicas.set(name, replica)
    this.#phases[replica.phase].set(name, replica)
    if (before === undefined && isSharedLog(name)) this.#logs.add(name)
    if (role === 'warm') this.#warm.add(name)
    else this.#warm.delete(name)
  }

  #settle(before: Replica, { replica, effects, nextMs, reported, placement }: ReconcileContext): void {
    const { saved, recovering } = replica
    const { name, clusterId, run, assignment } = saved
    this.#store(replica)
    this.#deadlines.set(name, nextMs)
    this.context.isDue(nextMs)
    if (saved !== before.saved && saved.spawned) this.context.persist(`replica/${name}`, saved)
    const recovery = recovering === undefined ? {} : { recovery: recovering }
    const claim = saved.role === 'warm' ? assignment : replica.claim?.request && replica.claim.address
    if (reported !== undefined)
      report(this.context, name, { clusterId, run, ...recovery, ...reported, assignment, claim })
    if (placement !== undefined) this.#publishPlacement(replica, placement)
    // Drop the effects if `report` has triggered this replica's rename from `NAME.next` to `NAME`. They still use the old name.
    if (!this.#replicas.has(name)) return
    for (const effect of effects) this.context.emit(effect)
    // This replica's rename from `NAME.next` to `NAME` has just finished. Another replica may be waiting to use the name `NAME.next`.
    if (before.takesName && !replica.takesName) this.onRecord(saved)
  }

  /** Stores in the metadata which nodes hold the database's replicas, and tells the other nodes if that has changed. */
  #publishPlacement({ saved: { name, clusterId } }: Replica, placement: Placement): void {
    const changed = this.context.table.putPlacement(name, { clusterId, placement })
    if (changed === undefined) return
    this.context.share(changed)
    const voters = placement.replicas.map(({ peerId }) => this.context.labelOf(peerId))
    this.context.log('info', 'Database placement changed', { database: name, epoch: placement.epoch, voters })
  }
}

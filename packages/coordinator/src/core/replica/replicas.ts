import { type DatabaseRecord, finalName, type Placement, successorName } from '@dbcluster/protocol'
import { type CoreContext, Part } from '../context.js'
import type { LocalReplica } from '../events.js'
import { adopt } from './arriving.js'
import { reconcile } from './reconcile.js'
import { type Hosting, type LocalReplicas, ReconcileContext } from './reconcile-context.js'
import { foundReplica, type Replica, type ReplicaKey } from './replica.js'
import { report } from './report.js'

/**
 * The replicas of this node. An event changes the state of a replica, and {@link reconcile} decides what it does next. This class then
 * stores the new state, reports it to the other nodes, and emits the effects, in this order.
 */
export class Replicas extends Part implements LocalReplicas {
  readonly #replicas = new Map<string, Replica>()
  /** When this node reconciles each replica next. */
  readonly #nextMs = new Map<string, number>()
  readonly #hosting: Hosting

  constructor(
    context: CoreContext,
    memory: readonly LocalReplica[],
    components: Omit<Hosting, 'context' | 'replicas'>,
  ) {
    super(context)
    this.#hosting = { context, replicas: this, ...components }
    for (const saved of memory) this.#replicas.set(saved.name, foundReplica(saved))
  }

  get size(): number {
    return this.#replicas.size
  }

  get(about: string | ReplicaKey): Replica | undefined {
    if (typeof about === 'string') return this.#replicas.get(about)
    const replica = this.#replicas.get(about.name)
    return replica?.saved.clusterId === about.clusterId ? replica : undefined
  }

  all(): readonly Replica[] {
    return [...this.#replicas.values()]
  }

  /** Replicas that run, or are meant to. */
  awake(): readonly Replica[] {
    return this.all().filter(({ phase }) => phase === 'up')
  }

  get repairsInProgress(): number {
    return this.awake().filter(({ watch }) => watch.repair !== undefined).length
  }

  /** Something changed that concerns them all. */
  onChange(): void {
    for (const { saved } of this.all()) this.update(saved.name)
    for (const record of this.context.table.databases()) this.onRecord(record)
  }

  /** The record of a database, or of its successor, has changed. */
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
    for (const [name, atMs] of [...this.#nextMs]) if (this.context.isDue(atMs)) this.update(name)
  }

  update(about: string | ReplicaKey, apply: (pass: ReconcileContext) => void = () => {}): void {
    const replica = this.get(about)
    if (replica === undefined) return
    const pass = new ReconcileContext(this.#hosting, replica)
    apply(pass)
    reconcile(pass)
    this.#settle(replica, pass)
  }

  begin(replica: Replica, apply?: (pass: ReconcileContext) => void): void {
    this.#replicas.set(replica.saved.name, replica)
    this.update(replica.saved.name, apply)
  }

  forget(name: string): void {
    this.#replicas.delete(name)
    this.#nextMs.delete(name)
  }

  #settle(before: Replica, { replica, effects, nextMs, reported, placement }: ReconcileContext): void {
    const { saved, recovering } = replica
    const { name, clusterId, run, assignment } = saved
    this.#replicas.set(name, replica)
    this.#nextMs.set(name, nextMs)
    if (saved !== before.saved && saved.spawned) this.context.persist(`replica/${name}`, saved)
    const recovery = recovering === undefined ? {} : { recovery: recovering }
    if (reported !== undefined) report(this.context, name, { clusterId, run, ...recovery, ...reported, assignment })
    if (placement !== undefined) this.#place(replica, placement)
    // Others acted on that news within this step: it may have taken the place, and the name, of its database.
    if (!this.#replicas.has(name)) return
    for (const effect of effects) this.context.emit(effect)
    // The name of a successor is no longer taken: another one may be placed here.
    if (before.takesName && !replica.takesName) this.onRecord(saved)
  }

  /** Publishes the members of a database. */
  #place({ saved: { name, clusterId } }: Replica, placement: Placement): void {
    const changed = this.context.table.putPlacement(name, { clusterId, placement })
    if (changed === undefined) return
    this.context.share(changed)
    const voters = placement.replicas.map(({ peerId }) => this.context.labelOf(peerId))
    this.context.log('info', 'Database placement changed', { database: name, epoch: placement.epoch, voters })
  }
}

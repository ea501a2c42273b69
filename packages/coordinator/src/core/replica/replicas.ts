import { type DatabaseRecord, finalName, type Placement, successorName } from '@dbcluster/protocol'
import { type CoreContext, Part } from '../context.js'
import type { LocalReplica } from '../events.js'
import { adopt } from './arriving.js'
import { reconcile } from './reconcile.js'
import { foundReplica, type Replica } from './replica.js'
import { report } from './report.js'
import { Turn } from './turn.js'

/** Which replica something is about: that of another cluster may have taken its place. */
type ReplicaKey = Pick<LocalReplica, 'name' | 'clusterId'>

/**
 * The replicas of this node. Whatever happens to one changes what is known of it; then {@link reconcile} decides what it does. This writes
 * down what became of it, tells the others, and has the rest carried out, in this order.
 */
export class Replicas extends Part {
  readonly #replicas = new Map<string, Replica>()
  /** When this node reconciles each replica next. */
  readonly #nextMs = new Map<string, number>()

  constructor(context: CoreContext, memory: readonly LocalReplica[]) {
    super(context)
    for (const saved of memory) this.#replicas.set(saved.name, foundReplica(saved))
  }

  get size(): number {
    return this.#replicas.size
  }

  /** The replica of this name, if it is of the cluster that is meant. */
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

  /** Newcomers that are being brought in from here. */
  get repairsUnderWay(): number {
    return this.awake().filter(({ watch }) => watch.repair !== undefined).length
  }

  /** Something changed that concerns them all. */
  onChange(): void {
    for (const { saved } of this.all()) this.turn(saved.name)
    for (const record of this.context.table.databases()) this.onRecord(record)
  }

  /** Something changed that concerns a database, or the one that is to take its place. */
  onRecord({ name }: Pick<DatabaseRecord, 'name'>): void {
    for (const either of [successorName(finalName(name)), finalName(name)]) {
      const record = this.context.table.database(either)
      if (this.#replicas.has(either)) this.turn(either)
      else if (record !== undefined) adopt(this.context, record)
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
    for (const [name, atMs] of [...this.#nextMs]) if (this.context.isDue(atMs)) this.turn(name)
  }

  /** Something happened to a replica, or around it. Nothing is done where there is none. */
  turn(about: string | ReplicaKey, happen: (turn: Turn) => void = () => {}): void {
    const replica = this.get(about)
    if (replica === undefined) return
    const turn = new Turn(this.context, replica)
    happen(turn)
    reconcile(turn)
    this.#settle(replica, turn)
  }

  /** A replica is here from now on. */
  begin(replica: Replica, happen?: (turn: Turn) => void): void {
    this.#replicas.set(replica.saved.name, replica)
    this.turn(replica.saved.name, happen)
  }

  forget(name: string): void {
    this.#replicas.delete(name)
    this.#nextMs.delete(name)
  }

  #settle(before: Replica, { replica, effects, nextMs, told, placement }: Turn): void {
    const { saved, recovering } = replica
    const { name, clusterId, run, assignment } = saved
    this.#replicas.set(name, replica)
    this.#nextMs.set(name, nextMs)
    if (saved !== before.saved && saved.spawned) this.context.persist(`replica/${name}`, saved)
    const recovery = recovering === undefined ? {} : { recovery: recovering }
    if (told !== undefined) report(this.context, name, { clusterId, run, ...recovery, ...told, assignment })
    if (placement !== undefined) this.#place(replica, placement)
    // Others acted on that news within this step: it may have taken the place, and the name, of its database.
    if (!this.#replicas.has(name)) return
    for (const effect of effects) this.context.emit(effect)
    // The name of a successor is no longer taken: another one may be placed here.
    if (before.takesName && !replica.takesName) this.onRecord(saved)
  }

  /** Tells everybody the members of a database. */
  #place({ saved: { name, clusterId } }: Replica, placement: Placement): void {
    const changed = this.context.table.putPlacement(name, { clusterId, placement })
    if (changed === undefined) return
    this.context.share(changed)
    const voters = placement.replicas.map(({ peerId }) => this.context.labelOf(peerId))
    this.context.log('info', 'Database placement changed', { database: name, epoch: placement.epoch, voters })
  }
}

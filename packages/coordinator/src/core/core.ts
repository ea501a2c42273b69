import type { DatabaseRecord, NodeInfo } from '@dbcluster/protocol'
import { type ContextInit, CoreContext } from './context.js'
import { DORMANT_PARTS, dormantInfo } from './dormancy.js'
import type { CoordinatorEffect, CoordinatorEvent, Memory } from './events.js'
import { type Receivers, receive } from './handlers.js'
import { ReplicaCount } from './network/replica-count.js'
import { createParts, type Parts } from './parts.js'
import { type OwnReplica, ownReplica } from './replica/awake-because.js'
import { type OwnSleep, ownSleep, type StoppedFiles } from './replica/sleeps.js'

/** Work that is still due after this many rounds runs in the next step. */
const MAX_ROUNDS = 10

/**
 * The coordinator of one node: deterministic, without I/O, clock, timers or randomness. One event in, effects out; the
 * same events at the same times give the same effects, which is what the simulation rests on.
 */
export class CoordinatorCore extends CoreContext {
  readonly parts: Parts
  readonly #receivers: Receivers
  readonly #ticking: readonly { tick(): void }[]
  readonly #replicaCount = new ReplicaCount()

  constructor({ memory, ...init }: ContextInit & { readonly memory: Memory }) {
    super(init)
    this.table.merge(memory.records)
    for (const entry of memory.acceptors) this.acceptors.set(entry.name, entry)
    this.roster = memory.roster
    this.isDraining = memory.draining === true
    this.level = memory.level ?? this.level
    this.parts = createParts(this, memory)
    this.#ticking = Object.values(this.parts).filter((part) => 'tick' in part)
    this.#receivers = { context: this, ...this.parts }
  }

  /** What is known of the replica of a database here. */
  ownReplica(name: string): OwnReplica {
    return ownReplica(this.#receivers, name)
  }

  /** The sleep that the files of a replica here are in, for its shared log. */
  ownSleep(name: string, files: StoppedFiles): OwnSleep | undefined {
    return ownSleep(this.parts.replicas.inspect(name), files)
  }

  /**
   * Handles one event, and returns its effects. The caller must send a `ticked` event at `nextMs`, unless that is `Infinity`.
   * Databases expire by `reachedMs`, which is `wallMs` by default. Without either, none expires.
   */
  step(
    event: CoordinatorEvent,
    {
      nowMs,
      entropy,
      wallMs = 0,
      reachedMs = wallMs,
    }: Pick<CoreContext, 'nowMs' | 'entropy'> & { wallMs?: number; reachedMs?: number | undefined },
  ): readonly CoordinatorEffect[] {
    this.nowMs = nowMs
    this.wallMs = wallMs
    this.reachedMs = reachedMs
    this.entropy = entropy
    this.freshIds = 0
    this.effects = []
    receive(this.#receivers, event)
    this.#tick()
    this.#describeSelf()
    return this.effects
  }

  protected onDatabaseChanged(record: DatabaseRecord): void {
    if (this.isDormant) return
    this.parts.replicas.onRecord(record)
    this.parts.repairs.onRecord(record)
    this.parts.balancer.onRecord(record)
    this.parts.expiries.onRecord(record)
    const creation = this.parts.creations.of(record.name)
    if (creation !== undefined) creation.hasNews = true
  }

  /** Lets each part do its due work. This repeats, because the work of one part can make other work due. */
  #tick(): void {
    for (let rounds = 0; rounds < MAX_ROUNDS; rounds += 1) {
      this.nextMs = Number.POSITIVE_INFINITY
      const parts = this.isDormant ? DORMANT_PARTS.map((name) => this.parts[name]) : this.#ticking
      for (const part of parts) part.tick()
      this.storeDueReports()
      if (this.nextMs > this.nowMs) return
    }
  }

  /** Updates this node's own record. The record exists even before the admission, because it announces the node's level. */
  #describeSelf(): void {
    const { info, isDraining, parts, table } = this
    if (info === undefined) return
    const { missed } = parts.health
    const [repairs, balancer] = [parts.repairs.progress, parts.balancer.state]
    const databases = this.#replicaCount.toPublish(this, parts.replicas.size)
    // This runs in each step. In Node.js 20, a literal that begins with a spread would make a hidden class each time.
    const own: NodeInfo = this.isDormant
      ? dormantInfo(info, this.admitted)
      : Object.assign({}, info, parts.places.info, repairs && { repairs }, balancer && { balancer })
    const isReplaceable = this.founders.length > 0 && !this.isDormant
    const state = { databases, ...(isDraining && { draining: true }), ...(missed.length > 0 && { misses: missed }) }
    this.share(table.putNodeInfo(Object.assign({}, own, state, isReplaceable && { replaceable: true as const })))
  }
}

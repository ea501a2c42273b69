import type { NodeMessageOf, RosterMember } from '@dbcluster/protocol'
import { type CoreContext, Part } from '../../context.js'
import type { NodeCount } from '../../events.js'

/** With many databases, the start keeps a node busy for longer than this. It cannot connect to others meanwhile. */
const STALL_MS = 3_000

interface SetBackComponents {
  hasAwakeReplicas(): boolean
  /** Replicas may start from now on. */
  onMayStart(): void
}

/**
 * Detects that this machine runs on an older copy of its whole disk, such as a snapshot of a virtual machine. The copy is
 * consistent, so only other nodes can notice. Each node increments a stored counter while its disk changes, and the other nodes
 * remember the highest value. After a start, a node neither votes nor starts replicas until a majority (itself included) confirms
 * that it knows no higher value.
 */
export class SetBack extends Part {
  /** The highest known counter of each node, including this one. */
  readonly #counts: Map<string, NodeCount>
  /** The members that have confirmed that they know no higher counter for this node. */
  readonly #answeredBy = new Set<string>()
  readonly #components: SetBackComponents
  #countAtMs: number | undefined
  #tickedAtMs = Number.POSITIVE_INFINITY

  constructor(context: CoreContext, memory: readonly NodeCount[] | undefined, components: SetBackComponents) {
    super(context)
    this.#components = components
    this.#counts = new Map(memory?.map((count) => [count.member.peerId, count]))
    // A node that is not a member yet has no votes or replicas that it could have lost.
    if (!context.admitted) context.disk = 'current'
  }

  /** Sends this node's count. The answer has the highest count that the receiver has seen from this node. */
  sendCount(peerId: string): void {
    const { self } = this.context
    this.context.send(peerId, { type: 'NODE_COUNT', member: self, count: this.#countOf(self) })
  }

  onCount(from: string, { member, count }: NodeMessageOf<'NODE_COUNT'>): void {
    const known = this.#countOf(member)
    if (member.peerId === this.context.self.peerId) {
      if (count > known) this.#giveUp(from)
      else this.#answeredBy.add(from)
      return
    }
    if (count > known) this.#remember({ member, count })
    this.context.send(from, { type: 'NODE_COUNT', member, count: Math.max(count, known) })
  }

  tick(): void {
    const { nowMs, config, connected, self, hasChanged } = this.context
    if (this.#hasStalled()) this.#countAtMs = undefined
    this.#countAtMs ??= nowMs + config.healthCheckIntervalMs
    const isDue = this.context.isDue(this.#countAtMs)
    if (isDue) this.#countAtMs = nowMs + config.healthCheckIntervalMs
    if (this.context.disk === 'unproven' && this.context.isMajorityWithUs(this.#answeredBy))
      this.context.disk = 'current'
    const { disk, mayStart } = this.context
    if (isDue && disk === 'current' && (hasChanged || this.#components.hasAwakeReplicas())) {
      this.#remember({ member: self, count: this.#countOf(self) + 1 })
      this.context.hasChanged = false
      for (const peerId of this.context.liveMembers()) if (peerId !== self.peerId) this.sendCount(peerId)
    }
    // A node that reaches no majority cannot check its disk. It starts its replicas anyway, because they cannot elect a leader alone.
    const isAlone = isDue && disk === 'unproven' && !this.context.isMajorityWithUs(connected)
    if (mayStart || this.context.isDormant || !(disk === 'current' || isAlone)) return
    this.context.mayStart = true
    this.#components.onMayStart()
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

  /** 0 for an unknown node, or for a node that has another store now. */
  #countOf({ peerId, incarnation }: RosterMember): number {
    const known = this.#counts.get(peerId)
    return known?.member.incarnation === incarnation ? known.count : 0
  }

  #remember(counted: NodeCount): void {
    const { peerId } = counted.member
    this.#counts.set(peerId, counted)
    this.context.persist(`count/${peerId}`, counted)
  }

  #giveUp(from: string): void {
    if (this.context.disk === 'old') return
    this.context.disk = 'old'
    this.context.mayStart = false
    this.context.log(
      'error',
      'This machine was set back to an older copy of its disk. The node joins as a new one, and its replicas are rebuilt',
      { known_to: this.context.labelOf(from) },
    )
    this.context.emit({ type: 'diskIsOld' })
  }
}

import { type Emit, isOfLineage, type LeaseConfig, type MessageOf, type Sender } from './types.js'

/** The holder relies on only this fraction of the support's duration, because its clock may run slower than the giver's. */
const CLOCK_SHARE = 0.98
/** If a holder has missed more recalls than this, the giver starts a new epoch instead of repeating them. That ends all promises to the holder. */
const MISSED_RECALLS_MAX = 64

/** The support that this node gives to one run of a node. */
interface Support {
  readonly peerId: string
  readonly epoch: string
  untilMs: number
  /** Unconfirmed recalls by the id of their lease, the oldest first. */
  readonly recalls: Map<string, { readonly name: string; readonly atMs: number }>
}

interface Given {
  readonly name: string
  readonly id: string
  readonly writer: string
  readonly version: number | undefined
  readonly support: Support
}

/** A node as a voter: it gives promises and support, and recalls promises. */
export class Giver {
  readonly #config: LeaseConfig
  readonly #emit: Emit
  /** The support for each holder, keyed by the holder's run. */
  readonly #supports = new Map<string, Support>()
  /** The promises of this node, keyed by database name and then by lease id. */
  readonly #given = new Map<string, Map<string, Given>>()
  /** Promises that must wait until the promises for other writers have ended. */
  readonly #unsent = new Set<Given>()
  #epochs = 0

  constructor(config: LeaseConfig, emit: Emit) {
    this.#config = config
    this.#emit = emit
  }

  get hasUnsent(): boolean {
    return this.#unsent.size > 0
  }

  onHeartbeat(from: Sender, { sentAtMs }: MessageOf<'heartbeat'>, nowMs: number): void {
    const { periodMs } = this.#config
    const support = this.#supportOf(from, nowMs)
    for (const [id, { name, atMs }] of support.recalls)
      if (nowMs - atMs > periodMs / 4)
        this.#emit({ type: 'send', to: from.peerId, message: { type: 'recall', name, id } })
    const [oldest] = support.recalls.values()
    // Do not renew expired support while a recall is unconfirmed. That would revive a promise which this node may already treat as ended.
    if (oldest !== undefined && nowMs >= support.untilMs) return
    support.untilMs = Math.max(support.untilMs, (oldest?.atMs ?? nowMs) + periodMs)
    const untilMs = sentAtMs + CLOCK_SHARE * (support.untilMs - nowMs)
    const message = { type: 'support', run: from.run, epoch: support.epoch, untilMs } as const
    this.#emit({ type: 'send', to: from.peerId, message })
  }

  /** The latest request wins. A node requests a lease only with a reason, such as that its replica leads, or that the database sleeps. */
  onRequest(from: Sender, request: MessageOf<'request'> & { readonly version?: number }, nowMs: number): void {
    const { name, id, writer, version } = request
    const support = this.#supportOf(from, nowMs)
    if (support.recalls.has(id)) return
    // A node has only one lease on a database, so the sender's earlier lease has ended. The recall only removes its promise from memory.
    const isReplaced = (other: Given): boolean => other.support.peerId === from.peerId && other.id !== id
    this.#recall(name, nowMs, (other) => other.writer !== writer || isReplaced(other))
    const given: Given = { name, id, writer, version, support }
    this.#given.set(name, (this.#given.get(name) ?? new Map<string, Given>()).set(id, given))
    this.#unsent.add(given)
  }

  onReturn(from: Sender, { name, id }: MessageOf<'return'>): void {
    this.#supports.get(from.run)?.recalls.delete(id)
    this.#forget(name, id)
  }

  /** Recalls the promises on other lineages of the database. */
  keepOnly(name: string, lineage: string, nowMs: number): void {
    this.#recall(name, nowMs, ({ writer }) => !isOfLineage(writer, lineage))
  }

  /** Recalls the promises not to write. */
  recallGrants(name: string, nowMs: number): void {
    this.#recall(name, nowMs, isGrant)
  }

  /** Whether a follower may still rely on a promise not to write. */
  hasGrants(name: string, nowMs: number): boolean {
    return this.#mayBeInUse(name, nowMs, isGrant)
  }

  /** Sends the promises that no longer have to wait. */
  sendDue(nowMs: number): void {
    for (const given of this.#unsent) {
      const { name, id, writer, version, support } = given
      const isWanted = this.#given.get(name)?.get(id) === given && !support.recalls.has(id)
      if (isWanted && this.#mayBeInUse(name, nowMs, (other) => other.writer !== writer)) continue
      this.#unsent.delete(given)
      const message = {
        type: 'promise',
        name,
        id,
        epoch: support.epoch,
        ...(version !== undefined && { version }),
      } as const
      if (isWanted) this.#emit({ type: 'send', to: support.peerId, message })
    }
  }

  #mayBeInUse(name: string, nowMs: number, matches: (given: Given) => boolean): boolean {
    // An earlier run of this node may have promised anything.
    if (nowMs < this.#config.startsAtMs) return true
    for (const given of this.#given.get(name)?.values() ?? []) {
      const { id, support } = given
      if (support.recalls.has(id) && nowMs >= support.untilMs) this.#forget(name, id)
      else if (matches(given)) return true
    }
    return false
  }

  #recall(name: string, nowMs: number, matches: (given: Given) => boolean): void {
    for (const given of this.#given.get(name)?.values() ?? []) {
      const { id, support } = given
      if (!matches(given) || support.recalls.has(id)) continue
      support.recalls.set(id, { name, atMs: nowMs })
      this.#emit({ type: 'send', to: support.peerId, message: { type: 'recall', name, id } })
    }
  }

  #forget(name: string, id: string): void {
    const given = this.#given.get(name)
    given?.delete(id)
    if (given?.size === 0) this.#given.delete(name)
  }

  #supportOf({ peerId, run }: Sender, nowMs: number): Support {
    const known = this.#supports.get(run)
    if (known !== undefined && (nowMs < known.untilMs || known.recalls.size <= MISSED_RECALLS_MAX)) return known
    for (const [earlier, support] of this.#supports)
      if (support.peerId === peerId && nowMs >= support.untilMs) this.#supports.delete(earlier)
    this.#epochs += 1
    const untilMs = run === this.#config.run ? Number.POSITIVE_INFINITY : nowMs
    const support: Support = { peerId, epoch: `${this.#config.run}.${this.#epochs}`, untilMs, recalls: new Map() }
    this.#supports.set(run, support)
    return support
  }
}

const isGrant = ({ version }: Given): boolean => version !== undefined

import { type Emit, isOfLineage, type LeaseConfig, type MessageOf, type Sender } from './types.js'

/** A lease holder gets only this fraction of the time for which the giver keeps its lease promises, because the holder's clock may run slower. */
const CLOCK_SHARE = 0.98
/** If a holder has missed more recalls than this, the giver stops repeating them. Instead, a new epoch ends all lease promises to that holder. */
const MISSED_RECALLS_MAX = 64

/** The support for one holder process: this node's lease promises to that process are valid until `untilMs`. Heartbeats extend that time. */
interface Support {
  readonly peerId: string
  readonly epoch: string
  untilMs: number
  /** The lease recalls that the holder has not confirmed yet, keyed by lease id, oldest first. */
  readonly recalls: Map<string, { readonly name: string; readonly atMs: number }>
}

interface Given {
  readonly name: string
  readonly id: string
  readonly writer: string
  readonly version: number | undefined
  readonly support: Support
}

/** The voter's side of the read lease protocol. It gives lease promises, extends them in response to heartbeats, and recalls them. */
export class Giver {
  readonly #config: LeaseConfig
  readonly #emit: Emit
  /** The {@link Support} for each lease holder, keyed by the id of the holder's process run. */
  readonly #supports = new Map<string, Support>()
  /** The lease promises that this node has given, keyed by database name and then by lease id. */
  readonly #given = new Map<string, Map<string, Given>>()
  /** The lease promises that are not sent yet. Each waits until the conflicting promises, which name another writer, have ended. */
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
    // Do not renew expired lease promises while a recall is unconfirmed, because this node may already treat the recalled promise as ended.
    if (oldest !== undefined && nowMs >= support.untilMs) return
    support.untilMs = Math.max(support.untilMs, (oldest?.atMs ?? nowMs) + periodMs)
    const untilMs = sentAtMs + CLOCK_SHARE * (support.untilMs - nowMs)
    const message = { type: 'support', run: from.run, epoch: support.epoch, untilMs } as const
    this.#emit({ type: 'send', to: from.peerId, message })
  }

  /** Recalls conflicting lease promises, so the latest request wins. Nodes ask only with a reason, such as leading the database or seeing it asleep. */
  onRequest(from: Sender, request: MessageOf<'request'> & { readonly version?: number }, nowMs: number): void {
    const { name, id, writer, version } = request
    const support = this.#supportOf(from, nowMs)
    if (support.recalls.has(id)) return
    // Also recall the promise for the sender's earlier lease, just to free memory. That lease has ended, since a node has one lease per database.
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

  /** Recalls the lease promises for all other lineages of the database. The lineage changes when a database is replaced or recovered. */
  keepOnly(name: string, lineage: string, nowMs: number): void {
    this.#recall(name, nowMs, ({ writer }) => !isOfLineage(writer, lineage))
  }

  /** Recalls the grants for a database. A grant is this node's promise to a follower that this node will not write. */
  recallGrants(name: string, nowMs: number): void {
    this.#recall(name, nowMs, isGrant)
  }

  /** Whether a follower may still rely on a grant, which is this node's promise not to write to the database. */
  hasGrants(name: string, nowMs: number): boolean {
    return this.#mayBeInUse(name, nowMs, isGrant)
  }

  /** Sends each queued lease promise, unless a promise for another writer may still be in use. */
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
    // Shortly after a restart, assume that a lease promise is in use, because this node does not remember what it promised before.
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

import { type Emit, isOfLineage, type LeaseConfig, type MessageOf, type Sender } from './types.js'

/** The holder of a lease may use only this fraction of the promised time. The rest is a safety margin, because the holder's clock may be slow. */
const CLOCK_SHARE = 0.98
/** The limit on unconfirmed recalls per lease holder. Above the limit, this node forgets the holder once all promises to it have expired. */
const MISSED_RECALLS_MAX = 64

/** This node's state for one lease holder. All promises to the holder expire together at `untilMs`. The holder's heartbeats extend that time. */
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

/** The voter's side of the read lease protocol. It gives lease holders promises such as "only node A may write". Each lasts until recall or expiry. */
export class Giver {
  readonly #config: LeaseConfig
  readonly #emit: Emit
  /** The {@link Support} for each lease holder. The key is the holder's run id, which changes when the holder restarts. */
  readonly #supports = new Map<string, Support>()
  /** The lease promises that this node has given, keyed by database name and then by lease id. */
  readonly #given = new Map<string, Map<string, Given>>()
  /** The lease promises that wait to be sent. For example, "only node A may write" waits until "only node B may write" has ended. */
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
    // Do not renew expired promises while a recall is unconfirmed. A renewal covers all of the holder's promises, so it would revive the recalled one.
    if (oldest !== undefined && nowMs >= support.untilMs) return
    support.untilMs = Math.max(support.untilMs, (oldest?.atMs ?? nowMs) + periodMs)
    const untilMs = sentAtMs + CLOCK_SHARE * (support.untilMs - nowMs)
    const message = { type: 'support', run: from.run, epoch: support.epoch, untilMs } as const
    this.#emit({ type: 'send', to: from.peerId, message })
  }

  /** Handles a lease request. Queues a new promise for the sender, and recalls any conflicting promises. */
  onRequest(from: Sender, request: MessageOf<'request'> & { readonly version?: number }, nowMs: number): void {
    const { name, id, writer, version } = request
    const support = this.#supportOf(from, nowMs)
    if (support.recalls.has(id)) return
    // A node has only one lease per database, so the sender no longer uses any earlier promise. Recalling that promise frees its memory.
    const isReplaced = (other: Given): boolean => other.support.peerId === from.peerId && other.id !== id
    // Promises that name a writer other than `writer` conflict with this request. The request wins, because it reflects the more recent need.
    this.#recall(name, nowMs, (other) => other.writer !== writer || isReplaced(other))
    const given: Given = { name, id, writer, version, support }
    this.#given.set(name, (this.#given.get(name) ?? new Map<string, Given>()).set(id, given))
    this.#unsent.add(given)
  }

  onReturn(from: Sender, { name, id }: MessageOf<'return'>): void {
    this.#supports.get(from.run)?.recalls.delete(id)
    this.#forget(name, id)
  }

  /** Recalls a database's promises from all lineages except `lineage`. Replacing or recovering the database's Raft cluster begins a new lineage. */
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

  /** Whether a promise for a writer other than `writer` may be in use, or waits to be sent. */
  backsOther(name: string, writer: string, nowMs: number): boolean {
    return this.#mayBeInUse(name, nowMs, (other) => other.writer !== writer)
  }

  /** Sends the queued lease promises. Each names the only permitted writer, and waits while a promise with a different writer may be in use. */
  sendDue(nowMs: number): void {
    for (const given of this.#unsent) {
      const { name, id, writer, version, support } = given
      const isWanted = this.#given.get(name)?.get(id) === given && !support.recalls.has(id)
      if (isWanted && this.backsOther(name, writer, nowMs)) continue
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

import { BUCKETS } from '@dbcluster/metadata'
import type { NodeMessageOf } from '@dbcluster/protocol'
import { type CoreContext, Part } from '../context.js'
import type { Levels } from './roster/levels.js'
import type { SetBack } from './roster/set-back.js'

/** Buckets in one message. */
const BUCKETS_PER_MESSAGE = 50
/** The approximate limit of entries in the answer to one digest. Other differing buckets follow in later rounds. */
const ENTRIES_PER_ROUND = 20_000
/**
 * The most records that this node sends or requests for one list of entries. Without a limit, each member would send a new node
 * all records at once.
 */
const RECORDS_PER_LIST = 1_000
/** In a table with more records, the entries of a bucket are too many to list for each update that is merely in transit. */
const LARGE_TABLE = 1_000

/** The interval between comparisons after a start, until this node has caught up. */
const UNSYNCED_MS = 1_000

interface SyncComponents {
  readonly levels: Pick<Levels, 'announce'>
  readonly setBack: Pick<SetBack, 'sendCount'>
  /** This node has caught up with a majority of the roster. */
  onSynced(): void
}

/** Anti-entropy: this node compares digests with one peer at a time, to find updates that gossip lost. */
export class Sync extends Part {
  #nextMs = 0
  #lastPeer = ''
  /** For each member, the buckets that have not matched since this node started. While records change, they never match all at once. */
  readonly #unmatched = new Map<string, readonly number[]>()
  /** The buckets in which the last digest differed. */
  #differed: ReadonlySet<number> = new Set()
  /** Members with which each bucket has matched at least once since this node started. */
  readonly #equals = new Set<string>()
  readonly #components: SyncComponents

  constructor(context: CoreContext, components: SyncComponents) {
    super(context)
    this.#components = components
    // The first digest hashes all records, which is slow. Compute it now, before any timeout begins.
    context.table.digest()
  }

  /** Whether this node's metadata has matched that of a majority (itself included) since its start. */
  get synced(): boolean {
    return this.context.isMajorityWithUs(this.#equals)
  }

  /** This node acts on its directories only after it has caught up with a majority. */
  onSynced(): void {
    if (this.synced && !this.context.isDormant) this.#components.onSynced()
  }

  /**
   * After a change of the roster, checks the majority again and greets all connected members. A new member may have connected
   * before its admission.
   */
  onRoster(): void {
    this.onSynced()
    for (const peerId of [...this.context.connected].sort()) if (this.context.isMember(peerId)) this.greet(peerId)
  }

  /** Sends this node's level, roster, count and digests to a member. */
  greet(peerId: string, answer?: true): void {
    const { roster, table } = this.context
    this.#components.levels.announce(peerId)
    if (roster !== undefined) this.context.send(peerId, { type: 'NODE_ROSTER', roster })
    this.#components.setBack.sendCount(peerId)
    const buckets = table.digest()
    this.context.send(peerId, { type: 'METADATA_DIGEST', buckets, ...(answer && { answer }) })
  }

  /** Responds with the entries of the buckets that differ, and on request with this node's digest. */
  onDigest(from: string, message: NodeMessageOf<'METADATA_DIGEST'>): void {
    const { table } = this.context
    const isLarge = table.size > LARGE_TABLE
    // A newcomer gets the databases with the pages of its admission.
    if (isLarge && !(this.context.isMember(from) && this.context.admitted))
      return this.context.sendRecords(from, table.nodes())
    const differing = new Set(table.differingBuckets(message.buckets))
    const unmatched = this.#noteMatches(from, differing)
    // The sender is catching up. With this digest, it chooses the buckets itself.
    if (message.answer === true && (isLarge || differing.size === 0)) return this.greet(from)
    const lasting = [...differing].filter((bucket) => this.#differed.has(bucket))
    this.#differed = differing
    if (!isLarge) this.#sendEntries(from, [...differing])
    else this.#sendEntries(from, this.synced ? lasting : [...new Set([...unmatched, ...lasting])])
  }

  onEntries(from: string, message: NodeMessageOf<'METADATA_ENTRIES'>): void {
    const { want, send } = this.context.table.compare(message.buckets, message.entries)
    this.context.sendRecords(from, this.#someOf(send, RECORDS_PER_LIST))
    if (want.length > 0) this.context.send(from, { type: 'METADATA_WANT', keys: this.#someOf(want, RECORDS_PER_LIST) })
  }

  onWant(from: string, { keys }: NodeMessageOf<'METADATA_WANT'>): void {
    const records = keys.flatMap((key) => this.context.table.get(key) ?? [])
    this.context.sendRecords(from, records)
  }

  tick(): void {
    const { nowMs, config } = this.context
    if (!this.context.isDue(this.#nextMs)) return
    // Compare more often until this node has caught up, because it may not act on its metadata before then.
    const { synced } = this
    this.#nextMs = nowMs + (synced ? config.antiEntropyMs : Math.min(config.antiEntropyMs, UNSYNCED_MS))
    const peers = [...this.context.connected].filter((peerId) => this.context.isMember(peerId)).sort()
    const next = peers.find((peerId) => peerId > this.#lastPeer) ?? peers[0]
    if (next === undefined) return
    this.#lastPeer = next
    this.greet(next, synced ? undefined : true)
  }

  /** @returns the buckets that have yet to match those of this member */
  #noteMatches(peerId: string, differing: ReadonlySet<number>): readonly number[] {
    const wasSynced = this.synced
    const unmatched = this.#unmatched.get(peerId)?.filter((bucket) => differing.has(bucket)) ?? [...differing]
    this.#unmatched.set(peerId, unmatched)
    if (unmatched.length === 0) this.#equals.add(peerId)
    if (!wasSynced) this.onSynced()
    return unmatched
  }

  #sendEntries(to: string, differing: readonly number[]): void {
    const { table } = this.context
    const buckets = this.#someOf(differing, Math.ceil((ENTRIES_PER_ROUND * BUCKETS) / Math.max(1, table.size)))
    for (let at = 0; at < buckets.length; at += BUCKETS_PER_MESSAGE) {
      const part = buckets.slice(at, at + BUCKETS_PER_MESSAGE)
      const entries = table.entries(part)
      this.context.send(to, { type: 'METADATA_ENTRIES', buckets: part, entries })
    }
  }

  /** At most `most` items, from a random offset, so that peers that sync at the same time choose different items. */
  #someOf<T>(items: readonly T[], most: number): T[] {
    if (items.length <= most) return [...items]
    const first = Number.parseInt(this.context.freshId().slice(16, 24), 16) % items.length
    return [...items.slice(first), ...items.slice(0, first)].slice(0, most)
  }
}

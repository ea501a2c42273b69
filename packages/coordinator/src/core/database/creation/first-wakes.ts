import { effectiveReplicas, toldState } from '@dbcluster/metadata'
import type { DatabaseRecord, NodeMessageOf, ReplicaState } from '@dbcluster/protocol'
import { Part } from '../../context.js'

/** A replica forgets a request to wake while it waits for a place, so the request is repeated. */
const WAKE_AGAIN_MS = 500
/** How long the answer waits for the remaining replicas once a majority is ready, and for members that do not confirm the record. */
const REST_MS = 1_000

/** A caller whose database has just been established. */
export interface Creator {
  readonly askId: string
  readonly record: DatabaseRecord
  readonly wake: boolean
  readonly untilMs: number
}

interface Waiting extends Creator {
  untilMs: number
  againMs: number
  /** The members that have yet to confirm the record. */
  readonly unaware: Set<string>
  readonly exchangeId: string
  readonly spreadUntilMs: number
}

/**
 * Wakes new databases, unless their creators want them asleep, and answers when the replicas have reported that state. The answer
 * is a success also if the wake fails or takes too long, because the database exists. It also waits until the connected members have the
 * record, so that the caller's next list or query finds the database at any node.
 */
export class FirstWakes extends Part {
  readonly #waiting = new Set<Waiting>()

  add(creator: Creator): void {
    const { context } = this
    const { record, wake } = creator
    // A replica that wakes has the record, and reports that.
    const aware = [context.self.peerId, ...(wake ? effectiveReplicas(record).map(({ peerId }) => peerId) : [])]
    const unaware = new Set(context.liveMembers().filter((peerId) => !aware.includes(peerId)))
    const exchangeId = unaware.size === 0 ? '' : context.freshId()
    for (const peerId of unaware) context.send(peerId, { type: 'DATABASE_SETTINGS_REQUEST', exchangeId, record })
    this.#waiting.add({ ...creator, againMs: 0, unaware, exchangeId, spreadUntilMs: context.nowMs + REST_MS })
  }

  onResponse(from: string, { exchangeId }: NodeMessageOf<'DATABASE_SETTINGS_RESPONSE'>): void {
    for (const waiting of this.#waiting) if (waiting.exchangeId === exchangeId) waiting.unaware.delete(from)
  }

  tick(): void {
    for (const waiting of this.#waiting) {
      const present = this.context.usable(waiting.record.name)
      const record = present?.decree.clusterId === waiting.record.decree.clusterId ? present : undefined
      if (record !== undefined && (this.#waits(waiting, record) || this.#spreads(waiting))) continue
      this.#waiting.delete(waiting)
      this.context.answer(waiting.askId, { ok: true, record: record ?? waiting.record, created: true })
    }
  }

  #spreads({ unaware, spreadUntilMs }: Waiting): boolean {
    return [...unaware].some((peerId) => this.context.isLive(peerId)) && !this.context.isDue(spreadUntilMs)
  }

  #waits(waiting: Waiting, record: DatabaseRecord): boolean {
    const { context } = this
    const { name, decree } = record
    const { clusterId } = decree
    const run = waiting.wake ? 1 : 0
    const placed = effectiveReplicas(record).map(({ peerId }) => peerId)
    const behind = placed.filter((peerId) => !hasReached(toldState(record, peerId), run))
    const awaited = behind.filter((peerId) => context.isLive(peerId))
    if (behind.length < placed.length / 2) waiting.untilMs = Math.min(waiting.untilMs, context.nowMs + REST_MS)
    if (waiting.wake && context.isDue(waiting.againMs)) {
      waiting.againMs = context.nowMs + WAKE_AGAIN_MS
      for (const peerId of awaited) context.send(peerId, { type: 'DATABASE_WAKEUP_REQUEST', name, clusterId, run })
    }
    return awaited.length > 0 && !context.isDue(waiting.untilMs)
  }
}

/** Whether a replica has reported the outcome of a run: it serves, sleeps or has failed. */
const hasReached = (state: ReplicaState | undefined, run: number): boolean =>
  state !== undefined && (state.run ?? 1) >= run && state.status !== 'starting'

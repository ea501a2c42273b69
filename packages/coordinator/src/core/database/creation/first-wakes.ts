import { effectiveReplicas } from '@dbcluster/metadata'
import type { DatabaseRecord, ReplicaState } from '@dbcluster/protocol'
import { Part } from '../../context.js'

/** A replica forgets a request to wake while it waits for a place, so the request is repeated. */
const WAKE_AGAIN_MS = 500
/** How long the answer waits for the remaining replicas once a majority is ready. */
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
}

/**
 * Wakes new databases, unless their creators want them asleep, and answers when the replicas have reported that state. The answer
 * is a success also if the wake fails or takes too long, because the database exists.
 */
export class FirstWakes extends Part {
  readonly #waiting = new Set<Waiting>()

  add(creator: Creator): void {
    if (creator.record.decree.byFiles) this.#waiting.add({ ...creator, againMs: 0 })
    else this.#answer(creator.askId, creator.record)
  }

  tick(): void {
    for (const waiting of this.#waiting) {
      const present = this.context.usable(waiting.record.name)
      const record = present?.decree.clusterId === waiting.record.decree.clusterId ? present : undefined
      if (record !== undefined && this.#waits(waiting, record)) continue
      this.#waiting.delete(waiting)
      this.#answer(waiting.askId, record ?? waiting.record)
    }
  }

  #waits(waiting: Waiting, record: DatabaseRecord): boolean {
    const { context } = this
    const { name, decree, replicas } = record
    const { clusterId } = decree
    const run = waiting.wake ? 1 : 0
    const placed = effectiveReplicas(record).map(({ peerId }) => peerId)
    const stateOf = (peerId: string): ReplicaState | undefined =>
      replicas[peerId]?.value.clusterId === clusterId ? replicas[peerId].value : undefined
    const behind = placed.filter((peerId) => !hasReached(stateOf(peerId), run))
    const awaited = behind.filter((peerId) => context.isLive(peerId))
    if (behind.length < placed.length / 2) waiting.untilMs = Math.min(waiting.untilMs, context.nowMs + REST_MS)
    if (waiting.wake && context.isDue(waiting.againMs)) {
      waiting.againMs = context.nowMs + WAKE_AGAIN_MS
      for (const peerId of awaited) context.send(peerId, { type: 'DATABASE_WAKEUP_REQUEST', name, clusterId, run })
    }
    return awaited.length > 0 && !context.isDue(waiting.untilMs)
  }

  #answer(askId: string, record: DatabaseRecord): void {
    this.context.emit({ type: 'answer', askId, result: { ok: true, record, created: true } })
  }
}

/** Whether a replica has reported the outcome of a run: it serves, sleeps or has failed. */
const hasReached = (state: ReplicaState | undefined, run: number): boolean =>
  state !== undefined && (state.run ?? 1) >= run && state.status !== 'starting'

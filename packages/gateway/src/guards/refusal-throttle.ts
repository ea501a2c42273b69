import { createHash } from 'node:crypto'
import { LruMap } from '@dbcluster/base'

/** Refusals per second for a credential that has used up its burst. */
const PER_SECOND = 200
/** Refusals that are sent without delay. A client that backs off never exceeds this. */
const BURST = 50
/** The longest delay. The gateway closes the connection after a refusal that was delayed this long. */
const DELAY_MAX_MS = 10_000
/** Credentials that are tracked. At this limit, the least recently refused credential is forgotten. */
const CREDENTIALS_MAX = 10_000

/** How to send a refusal. */
export interface RefusalDelay {
  readonly delayMs: number
  /** Whether the gateway closes the connection after the refusal. */
  readonly closesConnection: boolean
}

/**
 * Delays refusals for clients that ignore them. A client that retries at once would otherwise keep the gateway busy
 * and slow down all other clients. The limits on connections and on pending requests per connection bound the number
 * of delayed refusals.
 */
export class RefusalThrottle {
  readonly #nowMs: () => number
  /**
   * The time at which each credential's next refusal is due, ignoring the burst. Keys are digests, because a client can
   * send a long text as its credential.
   */
  readonly #dueMs = new LruMap<number>(CREDENTIALS_MAX)

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs
  }

  /** Records a refusal and returns its delay. */
  next(credential: string): RefusalDelay {
    const nowMs = this.#nowMs()
    const key = createHash('sha256').update(credential).digest('base64')
    const dueMs = Math.max(this.#dueMs.get(key) ?? 0, nowMs)
    const wantedMs = Math.max(0, dueMs - nowMs - (BURST * 1_000) / PER_SECOND)
    const delayMs = Math.min(wantedMs, DELAY_MAX_MS)
    // The due time stops growing at the longest delay, so a flood is forgotten that long after it ends.
    this.#dueMs.set(key, wantedMs < DELAY_MAX_MS ? dueMs + 1_000 / PER_SECOND : dueMs)
    return { delayMs, closesConnection: wantedMs >= DELAY_MAX_MS }
  }
}

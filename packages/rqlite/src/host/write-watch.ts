import { isDbClusterError } from '@dbcluster/protocol'
import type { RqliteClient } from '../client/rqlite-client.js'
import { VIEW_LIMIT_MS } from './view-of.js'

/**
 * Measures for how long a replica has been applying one committed write.
 *
 * Raft's indexes cannot show that: rqlited's status needs the connection that writes, so it does not answer while a write runs. Its counters
 * do answer. So one write is running while each status times out and the count of begun statements stays the same. The node polls the status
 * of each replica whose file lags behind its log, and this class sends a request only after such a timeout.
 */
export class WriteWatch {
  #write: { readonly begun: number; readonly sinceMs: number; seenAtMs: number } | undefined
  #resets = 0
  #isCounting = false

  /** The time between the first and the last observation of the running write; 0 if there is none. */
  readonly runningMs = (): number => (this.#write === undefined ? 0 : this.#write.seenAtMs - this.#write.sinceMs)

  /** The write has ended, or its process has. */
  reset(): void {
    this.#write = undefined
    this.#resets += 1
  }

  /** The same client, whose requests for the status feed this watch. */
  wrap(client: RqliteClient): RqliteClient {
    const status: RqliteClient['status'] = async (options) => {
      try {
        const view = await client.status(options)
        this.reset()
        return view
      } catch (error) {
        if (isDbClusterError(error) && error.code === 'TIMEOUT') void this.#count(client)
        throw error
      }
    }
    return { ...client, status }
  }

  /** Never rejects. A process that answers nothing, such as a paused one, adds no time. */
  async #count(client: RqliteClient): Promise<void> {
    if (this.#isCounting) return
    this.#isCounting = true
    const resets = this.#resets
    const begun = await client.statementsBegun?.({ timeoutMs: VIEW_LIMIT_MS }).catch(() => undefined)
    this.#isCounting = false
    if (begun === undefined || begun === 0 || resets !== this.#resets) return
    const nowMs = performance.now()
    if (this.#write?.begun === begun) this.#write.seenAtMs = nowMs
    else this.#write = { begun, sinceMs: nowMs, seenAtMs: nowMs }
  }
}

import { DbClusterError } from '@dbcluster/protocol'

/** `Retry-After` for a caller with too many requests in progress. */
const RETRY_AT_ONCE_SECONDS = 0.1

/** How many requests of one credential, or to one database, may be in progress. */
export interface ConcurrencyLimit {
  readonly of: 'credential' | 'database'
  readonly key: string
  readonly limit: number
}

/** Counts the requests in progress in one process. */
export class InProgress {
  readonly #counts = new Map<string, number>()

  /** @throws DbClusterError `CONCURRENCY_LIMITED` if one more request would exceed a limit */
  check(limits: readonly ConcurrencyLimit[]): void {
    for (const { of, key, limit } of limits) if ((this.#counts.get(key) ?? 0) >= limit) throw tooMany(of, limit)
  }

  /** A request begins or ends. */
  add(limits: readonly ConcurrencyLimit[], change: 1 | -1): void {
    for (const { key } of limits) {
      const count = (this.#counts.get(key) ?? 0) + change
      if (count > 0) this.#counts.set(key, count)
      else this.#counts.delete(key)
    }
  }
}

export const tooMany = (of: 'credential' | 'database' | 'app', limit: number): DbClusterError =>
  new DbClusterError(
    'CONCURRENCY_LIMITED',
    `this ${of} has ${limit} requests in progress on this node, which is the limit`,
    {
      hint: 'wait for an answer before you send the next request',
      details: { of, limit, remaining: 0, retry_after: RETRY_AT_ONCE_SECONDS },
    },
  )

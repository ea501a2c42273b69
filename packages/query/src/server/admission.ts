import type { AdmissionLimits } from '@dbcluster/admin'
import { holderOf, Shares } from '@dbcluster/base'
import { DbClusterError, type RateState } from '@dbcluster/protocol'
import { callerOf, type RequestContext } from '@dbcluster/replica'
import { type ConcurrencyLimit, InProgress, tooMany } from './in-progress.js'
import { RateLimiter } from './rate-limiter.js'

/** A request that was admitted. */
export interface Admitted {
  /** What remains of the credential's rate limit. */
  readonly rate: RateState | undefined
  /** Ends the request. Idempotent. */
  leave(): void
}

/** Requests that a node works on at once. An app gets half, and a database half of that ({@link Shares}), however many credentials it has. */
export const IN_PROGRESS_MAX = 4_000

/**
 * Admits requests while their credential and their database stay within their limits on this node. Further requests are refused at
 * once, because a flood would fill any queue.
 */
export class Admission {
  readonly #limits: AdmissionLimits
  readonly #keyRate: RateLimiter | undefined
  readonly #databaseRate: RateLimiter | undefined
  readonly #running = new InProgress()
  readonly #shares = new Shares(IN_PROGRESS_MAX)

  constructor(limits: AdmissionLimits, nowMs: () => number) {
    this.#limits = limits
    this.#keyRate = limits.keyRatePerSecond === 0 ? undefined : new RateLimiter(limits.keyRatePerSecond, nowMs)
    this.#databaseRate =
      limits.databaseRatePerSecond === 0 ? undefined : new RateLimiter(limits.databaseRatePerSecond, nowMs)
  }

  /** @throws DbClusterError `RATE_LIMITED` or `CONCURRENCY_LIMITED`, with the figures in `details` */
  enter({ principal, hops, request: { operation } }: RequestContext): Admitted {
    // Only the node that the client reached counts the credential.
    const caller = hops === 0 ? callerOf(principal) : undefined
    // Live queries wait for minutes, so they have their own concurrency limits, and their rate is counted separately.
    if (operation.op === 'watch')
      return { rate: take(this.#keyRate, `watch/${callerOf(principal)}`, 'credential'), leave: () => undefined }
    // The name is not checked yet. An invalid one is refused a moment later.
    const name = 'database' in operation ? `${principal.app}_${operation.database}` : undefined
    const limits = this.concurrencyOf(caller, name)
    this.#running.check(limits)
    const rate = caller === undefined ? undefined : take(this.#keyRate, `key/${caller}`, 'credential')
    if (name !== undefined) take(this.#databaseRate, `database/${name}`, 'database')
    const holder = holderOf(principal)
    const leaveShare = this.#shares.take(holder)
    if (leaveShare === undefined) {
      const { of, held } = this.#shares.usedUp(holder)
      throw tooMany(of, held)
    }
    this.#running.add(limits, 1)
    let left = false
    return {
      rate,
      leave: () => {
        if (left) return
        left = true
        leaveShare()
        this.#running.add(limits, -1)
      },
    }
  }

  /**
   * Counts requests of a credential to a database that another process of this node has served meanwhile.
   * @returns what the credential has left; `spent` if it or the database has nothing left
   */
  charge(caller: string, name: string, requests: number): RateState | 'spent' | 'unlimited' {
    const database = this.#databaseRate?.charge(`database/${name}`, requests)
    const rate = this.#keyRate?.charge(`key/${caller}`, requests)
    return database?.remaining === 0 || rate?.remaining === 0 ? 'spent' : (rate ?? 'unlimited')
  }

  /** The limits for a request of this caller to this database. */
  concurrencyOf(caller: string | undefined, name: string | undefined): readonly ConcurrencyLimit[] {
    const limits: ConcurrencyLimit[] = []
    if (caller !== undefined)
      limits.push({ of: 'credential', key: `key/${caller}`, limit: this.#limits.keyConcurrency })
    if (name !== undefined)
      limits.push({ of: 'database', key: `database/${name}`, limit: this.#limits.databaseConcurrency })
    return limits
  }
}

const take = (
  limiter: RateLimiter | undefined,
  caller: string,
  of: 'credential' | 'database',
): RateState | undefined => {
  if (limiter === undefined) return undefined
  const { state, waitMs } = limiter.take(caller)
  if (waitMs === 0) return state
  throw new DbClusterError(
    'RATE_LIMITED',
    `this ${of} exceeded its limit of ${state.limit} requests per second on this node`,
    {
      hint: 'send the request again after the time in Retry-After',
      details: {
        of,
        limit: state.limit,
        remaining: state.remaining,
        reset: state.resetSeconds,
        retry_after: Math.ceil(waitMs) / 1_000,
      },
    },
  )
}

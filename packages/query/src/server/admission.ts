import { DbClusterError, type RateState } from '@dbcluster/protocol'
import type { AdmissionLimits } from '../admin/components.js'
import { callerOf } from '../database/fair-scheduler.js'
import { Shares } from '../database/shares.js'
import type { RequestContext } from '../routing/request-context.js'
import { RateLimiter } from './rate-limiter.js'

/** A request that was admitted. */
export interface Admitted {
  /** What the credential has left. */
  readonly rate: RateState | undefined
  /** Ends the request. Idempotent. */
  leave(): void
}

/** Requests that a node works on at once. One app gets half at most ({@link Shares}), however many credentials it has. */
export const IN_PROGRESS_MAX = 4_000

/** `Retry-After` for a caller with too many requests in progress. */
const RETRY_AT_ONCE_SECONDS = 0.1

/**
 * Admits requests while their credential and their database stay within their limits on this node. Further requests are refused at
 * once, because a flood would fill any queue.
 */
export class Admission {
  readonly #limits: AdmissionLimits
  readonly #keyRate: RateLimiter | undefined
  readonly #databaseRate: RateLimiter | undefined
  readonly #running = new Map<string, number>()
  readonly #apps = new Shares(IN_PROGRESS_MAX)

  constructor(limits: AdmissionLimits, nowMs: () => number) {
    this.#limits = limits
    this.#keyRate = limits.keyRatePerSecond === 0 ? undefined : new RateLimiter(limits.keyRatePerSecond, nowMs)
    this.#databaseRate =
      limits.databaseRatePerSecond === 0 ? undefined : new RateLimiter(limits.databaseRatePerSecond, nowMs)
  }

  /** @throws DbClusterError `RATE_LIMITED` or `CONCURRENCY_LIMITED`, with the figures in `details` */
  enter({ principal, hops, request: { operation } }: RequestContext): Admitted {
    // Only the node that the client reached counts the credential.
    const key = hops === 0 ? `key/${callerOf(principal)}` : undefined
    // The name is not checked yet. An invalid one is refused a moment later.
    const database = 'database' in operation ? `database/${principal.app}_${operation.database}` : undefined
    if (key !== undefined) this.#checkRunning(key, this.#limits.keyConcurrency, 'credential')
    if (database !== undefined) this.#checkRunning(database, this.#limits.databaseConcurrency, 'database')
    const rate = key === undefined ? undefined : take(this.#keyRate, key, 'credential')
    if (database !== undefined) take(this.#databaseRate, database, 'database')
    const leaveApp = this.#apps.take(principal.app)
    if (leaveApp === undefined) throw tooMany('app', this.#apps.of(principal.app))
    const entered = [key, database].filter((counted) => counted !== undefined)
    for (const counted of entered) this.#running.set(counted, (this.#running.get(counted) ?? 0) + 1)
    let left = false
    return {
      rate,
      leave: () => {
        if (left) return
        left = true
        leaveApp()
        for (const counted of entered) this.#leave(counted)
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

  #leave(counted: string): void {
    const count = (this.#running.get(counted) ?? 1) - 1
    if (count > 0) this.#running.set(counted, count)
    else this.#running.delete(counted)
  }

  #checkRunning(counted: string, limit: number, of: 'credential' | 'database'): void {
    if ((this.#running.get(counted) ?? 0) >= limit) throw tooMany(of, limit)
  }
}

const tooMany = (of: 'credential' | 'database' | 'app', limit: number): DbClusterError =>
  new DbClusterError(
    'CONCURRENCY_LIMITED',
    `this ${of} has ${limit} requests in progress on this node, which is the limit`,
    {
      hint: 'wait for an answer before you send the next request',
      details: { of, limit, remaining: 0, retry_after: RETRY_AT_ONCE_SECONDS },
    },
  )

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

import { monotonicMs } from '@dbcluster/base'

interface Holding {
  readonly untilMs: number
  readonly revoke: () => Promise<unknown>
}

/** Those who hold a lease on one database: the followers' nodes for the leader's node, and the serving processes for any node. */
export class LeaseHolders<Holder> {
  readonly #holdings = new Map<Holder, Holding>()
  #revoking: Promise<unknown> | undefined

  /**
   * @param untilMs by `monotonicMs`
   * @param revoke resolves when the holder uses no lease any more. It may reject, or never settle
   */
  add(holder: Holder, untilMs: number, revoke: () => Promise<unknown>): void {
    const before = this.#holdings.get(holder)?.untilMs ?? untilMs
    this.#holdings.set(holder, { untilMs: Math.max(before, untilMs), revoke })
  }

  /**
   * Revokes all leases. A holder that does not respond delays this until its lease expires, and only once.
   * @returns a promise that resolves when no lease from before the call is in use; undefined if that is so already
   */
  revoke(): Promise<unknown> | undefined {
    const nowMs = monotonicMs()
    const held = [...this.#holdings.values()].filter(({ untilMs }) => untilMs > nowMs)
    this.#holdings.clear()
    if (held.length === 0) return this.#revoking
    const revoking = Promise.all([this.#revoking, ...held.map(returnedOrExpired)]).finally(() => {
      if (this.#revoking === revoking) this.#revoking = undefined
    })
    this.#revoking = revoking
    return revoking
  }
}

const returnedOrExpired = ({ untilMs, revoke }: Holding): Promise<void> =>
  new Promise((resolve) => {
    const cancel = callAt(untilMs, resolve)
    const returned = (): void => {
      cancel()
      resolve()
    }
    // After a failure the holder may still use its lease.
    revoke().then(returned, () => undefined)
  })

/** Resolves at a time of `monotonicMs`, and never before. */
export const waitUntil = (atMs: number): Promise<void> => new Promise((resolve) => void callAt(atMs, resolve))

/** A timer of Node.js can fire up to a millisecond early. @returns a function that cancels the call */
const callAt = (atMs: number, call: () => void): (() => void) => {
  let timer: NodeJS.Timeout | undefined
  const check = (): void => {
    const leftMs = atMs - monotonicMs()
    if (leftMs > 0) timer = setTimeout(check, leftMs)
    else call()
  }
  check()
  return () => clearTimeout(timer)
}

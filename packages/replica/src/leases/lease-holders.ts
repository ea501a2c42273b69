import { monotonicMs } from '@dbcluster/base'
import { LEASE_MS } from './read-lease.js'

/** Another process of this node that reads files under leases. */
export interface LeaseHolder {
  /** Resolves when the process will start no more reads of this file. That also covers leases that it has requested but not yet received. */
  revoke(path: string): Promise<unknown>
}

/** The serving processes that hold a lease on one file. */
export class LeaseHolders {
  readonly #path: string
  readonly #holders = new Set<LeaseHolder>()
  #revoking: Promise<unknown> | undefined

  constructor(path: string) {
    this.#path = path
  }

  add(holder: LeaseHolder): void {
    this.#holders.add(holder)
  }

  /**
   * Revokes all leases. If a process does not respond, waits until its lease expires. That is safe: it sees the revocation before any renewal.
   * @returns a promise that resolves when no earlier lease is in use; undefined if there is nothing to wait for
   */
  revoke(): Promise<unknown> | undefined {
    const held = [...this.#holders].map((holder) => holder.revoke(this.#path))
    this.#holders.clear()
    if (held.length === 0) return this.#revoking
    const revoking = Promise.all([this.#revoking, ...held.map(returnedOrExpired)]).finally(() => {
      if (this.#revoking === revoking) this.#revoking = undefined
    })
    this.#revoking = revoking
    return revoking
  }
}

const returnedOrExpired = (revoked: Promise<unknown>): Promise<void> =>
  new Promise((resolve) => {
    const cancel = callAt(monotonicMs() + LEASE_MS, resolve)
    const returned = (): void => {
      cancel()
      resolve()
    }
    // If the revocation fails, keep waiting for the timer, because the holder may still use its lease.
    revoked.then(returned, () => undefined)
  })

/** Calls `call` at `atMs` and never before, although a timer of Node.js can fire a millisecond early. @returns a function that cancels the call */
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

import { monotonicMs } from '@dbcluster/base'
import { LEASE_MS } from './read-lease.js'

/** Another process of this node that reads files under leases. */
export interface LeaseHolder {
  /** Resolves when the process has stopped starting reads of this file under its present or requested leases. */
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
   * Revokes all leases. A process that does not respond delays this until its last renewal expires: it gets the revocation before the next.
   * @returns a promise that resolves when no lease from before the call is in use; undefined if that is so already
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
    // After a failure the holder may still use its lease.
    revoked.then(returned, () => undefined)
  })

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

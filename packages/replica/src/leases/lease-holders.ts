import { monotonicMs } from '@dbcluster/base'
import { LEASE_MS } from './read-lease.js'

/** Another process of this node that reads files under leases. */
export interface LeaseHolder {
  /** Revokes the process's leases on a file, including leases still in transit. Once this resolves, the process starts no new read of the file. */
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
   * Revokes all leases on the file.
   * @returns a promise that resolves once each lease has been returned or has expired; undefined if there is nothing to wait for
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
    // Wait at most `LEASE_MS`, after which the lease has expired. The holder cannot extend it: any renewal arrives after the revocation.
    const cancel = callAt(monotonicMs() + LEASE_MS, resolve)
    const returned = (): void => {
      cancel()
      resolve()
    }
    // If the revocation fails, the holder may still use its lease. So ignore the error, and wait until the lease expires.
    revoked.then(returned, () => undefined)
  })

/** Runs `call` at `atMs`. Unlike a plain Node.js timer, it never fires a millisecond early. @returns a function that cancels the call */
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

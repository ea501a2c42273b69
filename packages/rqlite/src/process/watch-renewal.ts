import type { ReplicaSpec } from '../arguments/replica-spec.js'
import { certificateEnd } from '../arguments/security-files.js'
import { CERTIFICATE_LIFETIME_MS } from '../security/raft-authority.js'

/**
 * The time window for renewing a certificate. It opens when 40% of the certificate's lifetime is left, and closes when 25% is left.
 * A renewal restarts the replica. Each replica picks a random time in the window, so that a database's replicas do not all restart at once.
 */
const RENEWAL_SHARES = { first: 0.4, last: 0.25 } as const
/** How often to compare the certificate's expiry with the clock. After a clock is corrected by years, peers refuse the certificate until then. */
const LOOK_EVERY_MS = 60_000
/** The pause before a renewal is tried again. */
const AGAIN_MS = 3_600_000

/**
 * Calls `renew` when the certificate of a running replica is due for renewal, and then every hour until it is renewed.
 * @returns a function that stops watching
 */
export const watchRenewal = (spec: ReplicaSpec, isAdopted: boolean, renew: () => void): (() => void) => {
  if (spec.security === undefined) return () => undefined
  const lifetimeMs = spec.certificateLifetimeMs ?? CERTIFICATE_LIFETIME_MS
  const { first, last } = RENEWAL_SHARES
  const aheadMs = lifetimeMs * (last + (first - last) * Math.random())
  let ended = false
  let timer: NodeJS.Timeout | undefined
  let endsAtMs = 0

  const look = async (): Promise<void> => {
    // Only a start writes a certificate, so it is read again only when it seems due. A missing or unreadable one counts as expired.
    if (endsAtMs - aheadMs <= Date.now()) endsAtMs = (await certificateEnd(spec.directory)) ?? 0
    if (ended) return
    const waitMs = endsAtMs - aheadMs - Date.now()
    if (waitMs <= 0) renew()
    if (ended) return
    timer = setTimeout(() => void look(), waitMs <= 0 ? AGAIN_MS : Math.min(waitMs, LOOK_EVERY_MS)).unref()
  }
  if (isAdopted) void look()
  // A new process has a new certificate, and most processes end before the first check.
  else timer = setTimeout(() => void look(), Math.min(first * lifetimeMs, LOOK_EVERY_MS)).unref()
  return () => {
    ended = true
    clearTimeout(timer)
  }
}

import { Cancellation, DbClusterError, isDbClusterError, type Operation } from '@dbcluster/protocol/client'
import { type Deadline, startDeadline } from './deadline.js'
import type { Transport } from './transport.js'

/** A token is renewed after this part of its remaining life. */
const RENEW_AFTER = 0.75
/** A live query waits this much longer than until the renewal, so that its next request finds the renewal due. */
const MARGIN_MS = 50

/** Times are by `Date.now`, because `performance.now` may stand still while a laptop sleeps. */
interface Held {
  readonly credential: string
  readonly endsAtMs: number
  renewAtMs: number
}

/** Gives each call a current token. Only calls cause a renewal, so an idle client has no timer. */
export const createRenewingTransport = (transport: Transport, getCredential: () => Promise<string>): Transport => {
  const closing = new Cancellation()
  let held: Held | undefined
  let renewal: Promise<Held> | undefined

  const renew = (): Promise<Held> => {
    renewal ??= getCredential()
      .then((credential) => {
        const endsAtMs = endOf(credential)
        held = { credential, endsAtMs, renewAtMs: renewalTime(endsAtMs) }
        return held
      }, throwNoToken)
      .finally(() => {
        renewal = undefined
      })
    return renewal
  }

  const current = (deadline: Deadline): Promise<Held> =>
    new Promise((resolve, reject) => {
      const giveUp = (): void => {
        const error = deadline.error('the token function', false)
        // A function that hangs must not block all later calls.
        if (error.code === 'TIMEOUT') renewal = undefined
        reject(error)
      }
      if (deadline.signal.aborted) return giveUp()
      if (held === undefined || Date.now() >= held.endsAtMs) {
        deadline.signal.addEventListener('abort', giveUp)
        return void renew().then(resolve, reject)
      }
      // The call does not wait for an early renewal, because an open transaction must not pause.
      resolve(held)
      if (Date.now() < held.renewAtMs) return
      held.renewAtMs = renewalTime(held.endsAtMs)
      void renew().catch(() => undefined)
    })

  return {
    connect: () => transport.connect(),
    status: () => transport.status(),
    close: () => {
      closing.abort()
      return transport.close()
    },
    call: async (operation, options) => {
      for (let { timeoutMs } = options, isFirst = true; ; isFirst = false) {
        const deadline = startDeadline({ ...options, timeoutMs, closing })
        const used = await current(deadline).finally(deadline.release)
        try {
          const sending = { ...options, credential: used.credential, timeoutMs: deadline.remainingMs() || 1 }
          return await transport.call(untilRenewal(operation, used), sending)
        } catch (error) {
          if (!isDbClusterError(error) || error.code !== 'UNAUTHENTICATED') throw error
          if (held === used) held = undefined
          // The clocks may differ. A refused request has changed nothing, so a write can be sent again too.
          if (!isFirst || error.details?.reason !== 'expired') throw error
          timeoutMs = deadline.remainingMs()
        }
      }
    },
  }
}

const renewalTime = (endsAtMs: number): number => Date.now() + (endsAtMs - Date.now()) * RENEW_AFTER

/** The `exp` of a JWT. Without one, or if this machine's clock is past it, the token is used until a node refuses it. */
const endOf = (credential: string): number => {
  try {
    const claims = (credential.split('.')[1] ?? '').replaceAll('-', '+').replaceAll('_', '/')
    const endsAtMs = (JSON.parse(atob(claims)) as { exp: number }).exp * 1_000
    return endsAtMs > Date.now() ? endsAtMs : Infinity
  } catch {
    return Infinity
  }
}

const untilRenewal = <O extends Operation>(operation: O, { renewAtMs }: Held): O =>
  operation.op === 'watch' && operation.waitMs
    ? { ...operation, waitMs: Math.min(operation.waitMs, Math.max(0, Math.ceil(renewAtMs - Date.now())) + MARGIN_MS) }
    : operation

/** `fetch` throws a TypeError while the network is down. That error is retryable, so a live query outlasts it. */
const throwNoToken = (cause: unknown): never => {
  if (isDbClusterError(cause)) throw cause
  const code = (cause as Error | undefined)?.name === 'TypeError' ? 'NODE_UNREACHABLE' : 'UNAUTHENTICATED'
  throw new DbClusterError(code, `the token function failed: ${cause}`, { cause })
}

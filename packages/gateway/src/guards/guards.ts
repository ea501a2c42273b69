import { DbClusterError } from '@dbcluster/protocol'
import type { GatewayConfig } from '../config.js'
import { readCredential } from '../request/credential.js'
import type { HttpResponse } from '../request/request.js'
import type { Guard } from '../request/route.js'
import type { SharedInterval } from '../request/shared-interval.js'
import type { Reservation, ResourceLimiter } from './resource-limiter.js'

/** Collaborators of the guards. */
export interface GuardComponents {
  readonly config: GatewayConfig
  readonly limiter: ResourceLimiter
  readonly rateChecks: SharedInterval
}

/**
 * Guards a route whose request and response are held in memory. It requires a credential and free capacity. The body counts
 * against the memory limit until the handler returns, and the response until the client has read it.
 * @param isRepeatable whether the client may retry the request if the response is dropped
 */
export const createBufferedGuard =
  ({ config, limiter, rateChecks }: GuardComponents, isRepeatable: boolean): Guard =>
  async (request, next) => {
    const credential = readCredential(request.headers)
    const reservation = limiter.reserve(credential)
    try {
      const response = await next({
        credential,
        maxBytes: config.bodyMaxBytes,
        rateChecks,
        reserveBody: reservation.reserveBody,
      })
      request.onClose(reserveResponse(reservation, response, response.isRepeatable ?? isRepeatable))
      return response
    } finally {
      reservation.release()
    }
  }

/** Guards a route that streams a file. The request counts as in progress until the client has the whole response. */
export const createStreamingGuard =
  ({ config, limiter, rateChecks }: GuardComponents): Guard =>
  async (request, next) => {
    const credential = readCredential(request.headers)
    const { reserveBody, release } = limiter.reserve(credential)
    request.onClose(release)
    return next({ credential, maxBytes: config.bodyMaxBytes, rateChecks, reserveBody })
  }

const reserveResponse = (reservation: Reservation, { body }: HttpResponse, isRepeatable: boolean): (() => void) => {
  const bytes = typeof body === 'string' || body instanceof Uint8Array ? body.length : 0
  try {
    return reservation.reserveResponse(bytes)
  } catch (cause) {
    if (isRepeatable) throw cause
    throw new DbClusterError(
      'OUTCOME_UNKNOWN',
      `the answer of ${bytes} bytes was dropped, because too many other answers have not been read yet`,
      {
        hint: 'the request was carried out. Read answers as they arrive, and request less data at a time',
        cause,
      },
    )
  }
}

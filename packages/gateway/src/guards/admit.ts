import { DbClusterError } from '@dbcluster/protocol'
import type { GatewayConfig } from '../config.js'
import type { HttpRequest, HttpResponse } from '../http/request.js'
import type { BodyOptions } from '../request/body.js'
import { readCredential } from '../request/credential.js'
import type { Reservation, ResourceLimiter } from './resource-limiter.js'

/** What admission goes by. */
export interface AdmitComponents {
  readonly config: GatewayConfig
  readonly limiter: ResourceLimiter
}

/** A request that was let in. */
export interface Admission {
  readonly credential: string
  readonly body: BodyOptions
}

/** The answer to it. */
export interface BufferedResponse extends HttpResponse {
  readonly body: string | Uint8Array
  /** Whether the client may ask the same again if it does not get this answer. */
  readonly isRepeatable: boolean
}

/** Serves a request if there is room for it. Its body counts until it is answered, its answer until the client has read that. */
export const admit = async (
  { config, limiter }: AdmitComponents,
  { headers, outgoing }: HttpRequest,
  serve: (admission: Admission) => Promise<BufferedResponse>,
): Promise<HttpResponse> => {
  const credential = readCredential(headers)
  const reservation = limiter.reserve(credential)
  try {
    const response = await serve({
      credential,
      body: { maxBytes: config.bodyMaxBytes, reserveBody: reservation.reserveBody },
    })
    outgoing.once('close', reserveResponse(reservation, response))
    return response
  } finally {
    reservation.release()
  }
}

/** Keeps the answer of what was done, or says that it can't be kept. */
const reserveResponse = (reservation: Reservation, { body, isRepeatable }: BufferedResponse): (() => void) => {
  try {
    return reservation.reserveResponse(body.length)
  } catch (cause) {
    if (isRepeatable) throw cause
    throw new DbClusterError(
      'OUTCOME_UNKNOWN',
      `the answer of ${body.length} bytes was dropped, because too many other answers have not been read yet`,
      {
        hint: 'the request was carried out. Read answers as they arrive, and request less data at a time',
        cause,
      },
    )
  }
}

import type { RequestListener } from 'node:http'
import { getRequestListener, type HttpBindings } from '@hono/node-server'
import { RESPONSE_ALREADY_SENT } from '@hono/node-server/utils/response'
import type { Hono } from 'hono'
import type { GatewayEnv, ListenerBindings } from './hono-exchange.js'
import { createSender } from './node-http.js'

/**
 * Serves a gateway, or a Hono app that mounts a gateway, to the HTTP server of Node.js. It writes the gateway's responses
 * itself: `@hono/node-server` would append the text of an error to a failed download, and sets no limit for slow readers.
 */
export const createListener = (app: Pick<Hono<GatewayEnv>, 'fetch'>, { isUnmounted = false } = {}): RequestListener => {
  const send = createSender()
  const handle = async (original: Request, { incoming, outgoing }: HttpBindings): Promise<Response> => {
    const bindings: ListenerBindings = { incoming, outgoing, original, isUnmounted }
    const response = await app.fetch(original, bindings)
    const { sent } = bindings
    if (sent === undefined || sent.stream !== response.body) return response
    const headers = [...sent.headers, ...[...response.headers].flat()]
    send(outgoing, { status: response.status, headers, body: sent.body })
    return RESPONSE_ALREADY_SENT
  }
  // Health checks of load balancers often use HTTP/1.0 without a Host header.
  const options = { overrideGlobalObjects: false, hostname: 'localhost' }
  return getRequestListener(
    (request, bindings) => handle(request, bindings as HttpBindings),
    options,
  ) as RequestListener
}

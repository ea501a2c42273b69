import { randomUUID } from 'node:crypto'
import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http'
import type { OperationOf, Transport } from '@dbcluster/client'
import { createGateway, serveGateway } from '@dbcluster/gateway'
import {
  DbClusterError,
  isDbClusterError,
  type Logger,
  timeLimitMs,
  toDbClusterError,
  toErrorBody,
} from '@dbcluster/protocol'
import type { NodeAccess } from '../connection/data-directory.js'
import { VERSION } from '../version.js'
import { checkOrigin, Secret } from './admission.js'

/** Where the operators' dashboard listens, and the node that it speaks to. */
export interface DashboardInit {
  /** On 127.0.0.1; 0 lets the system choose. */
  readonly port: number
  readonly access: Pick<NodeAccess, 'httpUrl' | 'operatorToken'>
  /** The caller closes it. */
  readonly transport: Transport
  readonly logger: Logger
}

/** A dashboard that listens. */
export interface DashboardServer {
  /** Signed in: it has the secret in its fragment. */
  readonly link: string
  close(): Promise<void>
}

/** What the pages of operators need beyond the HTTP API. Only this server has these routes. */
const OPERATOR_ROUTES = '/v1/operator/'
const OPERATOR_OPERATIONS = ['capacity', 'drainNode', 'forgetNode'] as const
const BODY_MAX_BYTES = 4_096

/** The pages and their files. All other paths need the secret. */
const PUBLIC_PATH = /^\/(?:|docs|openapi\.json|assets\/[\w.-]+)(?:\?|$)/

/**
 * Serves the dashboard and the HTTP API on loopback. A request with the link's secret has the rights of an operator.
 * @throws DbClusterError `LISTEN_FAILED`
 */
export const serveDashboard = async (init: DashboardInit): Promise<DashboardServer> => {
  const { access, port, logger } = init
  const secret = new Secret()
  // An operator's token is valid for a minute, so each call gets a new one. The browser never sees it.
  const transport: Transport = {
    connect: () => init.transport.connect(),
    status: () => init.transport.status(),
    close: async () => undefined,
    call: async (operation, options) =>
      init.transport.call(operation, {
        ...options,
        credential: access.operatorToken(secret.appOf(options.credential)),
      }),
  }
  const gateway = createGateway({ version: VERSION })({ transport, logger })
  const route = async (incoming: IncomingMessage, outgoing: ServerResponse): Promise<void> => {
    const { url = '', headers } = incoming
    checkOrigin(headers)
    if (PUBLIC_PATH.test(url)) return gateway.listener(incoming, outgoing)
    const credential = /^Bearer (\S+)$/i.exec(headers.authorization ?? '')?.[1] ?? String(headers['x-api-key'])
    secret.appOf(credential)
    if (!url.startsWith(OPERATOR_ROUTES)) return gateway.listener(incoming, outgoing)
    if (url === `${OPERATOR_ROUTES}about`) return answer(outgoing, 200, { api_url: access.httpUrl ?? null })
    const operation = await readOperation(incoming)
    const options = { credential, requestId: randomUUID(), timeoutMs: timeLimitMs(operation.op) }
    answer(outgoing, 200, (await transport.call(operation, options)).result)
  }
  const listener: RequestListener = (incoming, outgoing) =>
    void route(incoming, outgoing).catch((thrown: unknown) => {
      const error = toDbClusterError(thrown)
      answer(outgoing, error.status, { error: toErrorBody(error) })
    })
  // The pages use no WebSocket, and a browser lets any site open one.
  const sockets = { upgrade: (_: unknown, socket: { destroy(): void }) => socket.destroy(), close: () => undefined }
  const server = await serveGateway({ listener, sockets }, { port, closeGraceMs: 1_000 }).catch((error: unknown) => {
    if (!isDbClusterError(error) || error.code !== 'LISTEN_FAILED') throw error
    throw new DbClusterError('LISTEN_FAILED', `the dashboard cannot listen on 127.0.0.1:${port}`, {
      hint: 'another program may use this port: choose another with --port, or leave that out for a free one',
      cause: error,
    })
  })
  return { link: `${server.url}/#key=${secret.text}`, close: () => server.close() }
}

/** The node checks the fields. */
const readOperation = async (incoming: IncomingMessage): Promise<OperationOf<(typeof OPERATOR_OPERATIONS)[number]>> => {
  const op = OPERATOR_OPERATIONS.find((name) => incoming.url === `${OPERATOR_ROUTES}${name}`)
  if (op === undefined || incoming.method !== 'POST') {
    throw new DbClusterError('ROUTE_NOT_FOUND', `there is no ${incoming.method} ${incoming.url?.slice(0, 120)}`, {
      hint: `use POST ${OPERATOR_ROUTES} with one of ${OPERATOR_OPERATIONS.join(', ')}`,
    })
  }
  let body = ''
  for await (const chunk of incoming.setEncoding('latin1').iterator({ destroyOnReturn: false })) {
    body += chunk
    if (body.length > BODY_MAX_BYTES)
      throw new DbClusterError('REQUEST_TOO_LARGE', `the body has more than ${BODY_MAX_BYTES} bytes`)
  }
  try {
    return { ...JSON.parse(body || '{}'), op }
  } catch (cause) {
    throw new DbClusterError('INVALID_REQUEST', 'the body is not JSON', { hint: 'send a JSON object', cause })
  }
}

const answer = (outgoing: ServerResponse, status: number, body: unknown): void => {
  const headers = {
    'content-type': 'application/json',
    'cache-control': 'no-store',
    'x-content-type-options': 'nosniff',
  }
  outgoing.writeHead(status, headers).end(JSON.stringify(body))
}

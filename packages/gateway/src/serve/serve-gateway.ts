import { createServer as createHttpServer, type IncomingMessage, type RequestListener, type Server } from 'node:http'
import { createServer as createTlsServer, type Server as TlsServer } from 'node:https'
import type { Socket } from 'node:net'
import type { SecureContextOptions } from 'node:tls'
import { DbClusterError } from '@dbcluster/protocol'
import type { GatewayApp } from '../gateway.js'
import { createListener } from '../http/listener.js'
import { STOP_EVENT } from '../http/node-http.js'
import { type Certificate, checkCertificate } from './certificate.js'
import { handleClientErrors } from './client-error.js'
import {
  admitRequest,
  type Connections,
  closeSlowReaders,
  endAfter,
  pendingOf,
  trackConnections,
} from './connections.js'

/** Where a gateway listens. */
export interface ServeInit {
  /** @default '127.0.0.1' */
  readonly host?: string
  /** 0 lets the system choose. */
  readonly port: number
  /** Time that `close` waits for requests in progress before it closes their connections. @default 65000 */
  readonly closeGraceMs?: number
  /** The most open connections. Further connections are closed at once. @default 10000 */
  readonly maxConnections?: number
  /** Certificate chain and private key in PEM format. With them, the server accepts only HTTPS. @default plain HTTP */
  readonly tls?: Certificate
}

/** A listening gateway. */
export interface GatewayServer {
  /** Contains the port that the server is bound to. */
  readonly url: string
  /**
   * Uses another certificate for new connections. Open connections stay.
   * @throws DbClusterError `CONFIG_INVALID` for an unusable pair, or on a server without TLS
   */
  setCertificate(certificate: Certificate): void
  /** Stops accepting connections, closes idle connections, and waits for requests in progress. Idempotent. */
  close(): Promise<void>
}

/** Longer than load balancers and clients keep idle connections (60 s), so that they close first. */
const KEEP_ALIVE_MS = 65_000
/** Time that a client has to send its headers. */
const HEADERS_TIMEOUT_MS = 15_000
/** Interval at which Node.js checks that timeout. */
const TIMEOUT_CHECK_INTERVAL_MS = 2_000
/** The default of Node.js. The longest credential fits with space to spare. */
const HEADERS_MAX_BYTES = 16 * 1024
const HANDSHAKE_TIMEOUT_MS = 10_000
const MAX_CONNECTIONS = 10_000
/** Slightly longer than the time limit of a transaction. */
const CLOSE_GRACE_MS = 65_000

/**
 * Serves a gateway, or a Hono app that mounts a gateway, on a TCP port.
 * @throws DbClusterError `LISTEN_FAILED`, or `CONFIG_INVALID` for an unusable certificate
 */
export const serveGateway = async (
  app: Pick<GatewayApp, 'listener' | 'sockets'> | Pick<GatewayApp, 'fetch'>,
  init: ServeInit,
): Promise<GatewayServer> => {
  const { host = '127.0.0.1', port, closeGraceMs = CLOSE_GRACE_MS, tls } = init
  const { listener, sockets } = 'listener' in app ? app : { listener: createListener(app), sockets: undefined }
  const server: Server = createServer((incoming, outgoing) => {
    // Requests that were pipelined on a closed connection are dropped.
    if (admitRequest(connections, server, outgoing)) listener(incoming, outgoing)
  }, tls)
  server.maxConnections = init.maxConnections ?? MAX_CONNECTIONS
  handleClientErrors(server)
  const connections = trackConnections(server, tls === undefined ? 'connection' : 'secureConnection')
  const stopSweeping = closeSlowReaders(connections)
  server.on('upgrade', (incoming: IncomingMessage, socket: Socket, head: Buffer) => {
    connections.delete(socket)
    if (sockets === undefined) socket.destroy()
    else sockets.upgrade(incoming, socket, head)
  })
  await listen(server, host, port)
  const address = server.address()
  const boundPort = typeof address === 'object' && address !== null ? address.port : port
  let closing: Promise<void> | undefined
  return {
    url: `${tls === undefined ? 'http' : 'https'}://${host.includes(':') ? `[${host}]` : host}:${boundPort}`,
    setCertificate: (certificate) => {
      if (tls === undefined)
        throw new DbClusterError('CONFIG_INVALID', 'a server that started without TLS cannot change to it')
      ;(server as TlsServer).setSecureContext(secureOptions(certificate))
    },
    close: () => {
      sockets?.close()
      closing ??= close(server, connections, closeGraceMs).finally(stopSweeping)
      return closing
    },
  }
}

const createServer = (listener: RequestListener, tls: ServeInit['tls']): Server => {
  const serverOptions = {
    headersTimeout: HEADERS_TIMEOUT_MS,
    // Each route enforces its own minimum rate for the body. An import may take hours.
    requestTimeout: 0,
    keepAliveTimeout: KEEP_ALIVE_MS,
    connectionsCheckingInterval: TIMEOUT_CHECK_INTERVAL_MS,
    maxHeaderSize: HEADERS_MAX_BYTES,
  }
  if (tls === undefined) return createHttpServer(serverOptions, listener)
  return createTlsServer({ ...serverOptions, ...secureOptions(tls), handshakeTimeout: HANDSHAKE_TIMEOUT_MS }, listener)
}

/** `setSecureContext` resets every option that it does not get again. */
const secureOptions = (certificate: Certificate): SecureContextOptions => {
  checkCertificate(certificate)
  return { ...certificate, minVersion: 'TLSv1.2' }
}

const listen = (server: Server, host: string, port: number): Promise<void> =>
  new Promise((resolve, reject) => {
    const onError = (cause: Error): void =>
      reject(
        new DbClusterError('LISTEN_FAILED', `the HTTP API cannot listen on ${host}:${port}: ${cause.message}`, {
          hint: 'another program may use this port: stop it, or set another one in http.listen (of a node) or gateway.listen (of a gateway)',
          cause,
        }),
      )
    // The listener stays. A later error means that one connection could not be accepted, which must not end the process.
    server.on('error', onError).listen(port, host, resolve)
  })

const close = (server: Server, connections: Connections, graceMs: number): Promise<void> =>
  new Promise((resolve) => {
    const timer = setTimeout(() => server.closeAllConnections(), graceMs)
    server.close(() => {
      clearTimeout(timer)
      resolve()
    })
    for (const [socket, responses] of connections) {
      const pending = [...pendingOf(responses)]
      if (pending.length === 0) socket.destroy()
      for (const response of pending) endAfter(response, socket, responses)
      for (const response of pending) response.emit(STOP_EVENT)
    }
  })

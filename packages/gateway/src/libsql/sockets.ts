import type { IncomingMessage } from 'node:http'
import type { Duplex } from 'node:stream'
import { SocketSession } from '@dbcluster/libsql'
import { DbClusterError, isDbClusterError, type Logger } from '@dbcluster/protocol'
import { createSqlPlanner } from '@dbcluster/sql'
import { type RawData, type WebSocket, WebSocketServer } from 'ws'
import { type CallComponents, callNodes } from '../call-nodes.js'
import type { AdmitComponents } from '../guards/admit.js'
import type { Reservation } from '../guards/resource-limiter.js'
import type { OnDisconnect } from '../http/request.js'
import { databaseOfHost } from './database-of-host.js'
import { NodeExecutor } from './executor.js'

/** Versions of the protocol, the best one first (https://github.com/tursodatabase/libsql/blob/main/docs/HRANA_3_SPEC.md). */
const PROTOCOLS = ['hrana3', 'hrana2', 'hrana1']
/** A client that has so much to read does not read. */
const UNREAD_MAX_BYTES = 64 * 1024 * 1024
/** Requests of one socket that are under way; further ones are read later. */
const IN_FLIGHT_MAX = 1_000
/** How often a client that says nothing is asked whether it is there. */
const PING_INTERVAL_MS = 30_000
/** RFC 6455, section 7.4.1. */
const GOING_AWAY = 1001
const PROTOCOL_ERROR = 1002

/** What sockets are served with. */
export interface SocketsComponents extends AdmitComponents, CallComponents {
  readonly logger: Logger
}

/** Serves libSQL clients that speak over WebSockets. */
export class LibsqlSockets {
  readonly #components: SocketsComponents
  readonly #planner = createSqlPlanner()
  readonly #server: WebSocketServer

  constructor(components: SocketsComponents) {
    this.#components = components
    this.#server = new WebSocketServer({
      noServer: true,
      maxPayload: components.config.bodyMaxBytes,
      handleProtocols: (offered) => PROTOCOLS.find((protocol) => offered.has(protocol)) ?? false,
    })
  }

  /** Answers a request to go on as a WebSocket. */
  upgrade(incoming: IncomingMessage, socket: Duplex, head: Buffer): void {
    const database = this.#databaseOf(incoming)
    if (database === undefined) return refuse(socket, '404 Not Found')
    if (!this.#mayConnect(incoming)) return refuse(socket, '403 Forbidden')
    this.#server.handleUpgrade(incoming, socket, head, (webSocket) => this.#serve(webSocket, incoming, database))
  }

  /** Tells all clients to connect to another node. What they have open is rolled back. */
  close(): void {
    for (const webSocket of this.#server.clients) webSocket.close(GOING_AWAY, 'this server is stopping')
  }

  /** By the path, `/db/users/`, or by the host name; undefined for any other path than these and `/`. */
  #databaseOf({ url = '', headers: { host } }: IncomingMessage): string | undefined {
    const [path = ''] = url.split('?', 1)
    if (path === '/' || path === '') return databaseOfHost(host, this.#components.config)
    return /^\/db\/([^/]+)\/?$/.exec(path)?.[1]
  }

  /** Pages of other origins need the same permission as for the HTTP API. */
  #mayConnect({ headers: { origin, host } }: IncomingMessage): boolean {
    const { corsOrigins } = this.#components.config
    if (origin === undefined || corsOrigins.includes('*') || corsOrigins.includes(origin)) return true
    return origin.replace(/^https?:\/\//, '') === host
  }

  #serve(webSocket: WebSocket, { headers }: IncomingMessage, database: string): void {
    const requestId = crypto.randomUUID()
    const disconnectListeners = new Set<() => void>()
    const onDisconnect: OnDisconnect = (listener) => {
      disconnectListeners.add(listener)
      return () => disconnectListeners.delete(listener)
    }
    const { limiter, logger } = this.#components
    let currentCredential = ''
    const session = new SocketSession(
      {
        planner: this.#planner,
        executorFor: (credential = '') => {
          currentCredential = credential
          return new NodeExecutor(this.#components, { credential, requestId, onDisconnect, database })
        },
        verify: async (credential = '') => {
          await callNodes(this.#components, { op: 'list' }, { credential, requestId, onDisconnect })
        },
        hold: (bytes) => reservation?.reserveResponse(bytes) ?? (() => undefined),
        send: (message) => {
          if (webSocket.readyState === webSocket.OPEN) webSocket.send(message)
          if (webSocket.bufferedAmount > UNREAD_MAX_BYTES) webSocket.terminate()
        },
      },
      /^bearer +(\S+) *$/i.exec(headers.authorization ?? '')?.[1],
    )
    let reservation: Reservation | undefined
    let inFlight = 0
    const receive = async (data: RawData): Promise<void> => {
      const text = String(data)
      // The socket counts as one request in progress, however many are under way on it.
      reservation ??= limiter.reserve(currentCredential)
      const free = reservation.reserveResponse(text.length)
      inFlight += 1
      if (inFlight >= IN_FLIGHT_MAX) webSocket.pause()
      try {
        await session.receive(text)
      } finally {
        free()
        inFlight -= 1
        if (webSocket.isPaused) webSocket.resume()
      }
    }
    webSocket.on('message', (data) => {
      receive(data).catch((error: unknown) => {
        const reason = isDbClusterError(error) ? error : new DbClusterError('INTERNAL', String(error))
        logger.debug('A WebSocket was closed', { request_id: requestId, code: reason.code, reason: reason.message })
        webSocket.close(PROTOCOL_ERROR, reason.code)
      })
    })
    const stopPinging = keepAlive(webSocket)
    webSocket.on('error', () => webSocket.terminate())
    webSocket.on('close', () => {
      stopPinging()
      reservation?.release()
      for (const listener of disconnectListeners) listener()
      void session.close()
    })
  }
}

/** Ends connections whose other end has gone without a word. */
const keepAlive = (webSocket: WebSocket): (() => void) => {
  let isAlive = true
  webSocket.on('pong', () => {
    isAlive = true
  })
  const timer = setInterval(() => {
    if (!isAlive) return webSocket.terminate()
    isAlive = false
    webSocket.ping()
  }, PING_INTERVAL_MS)
  return () => clearInterval(timer)
}

const refuse = (socket: Duplex, status: string): void => {
  socket.end(`HTTP/1.1 ${status}\r\nconnection: close\r\ncontent-length: 0\r\n\r\n`)
}

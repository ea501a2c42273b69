import type { IncomingMessage } from 'node:http'
import type { Duplex } from 'node:stream'
import { type Holder, holderOf, Shares } from '@dbcluster/base'
import { SocketSession } from '@dbcluster/libsql'
import { DbClusterError, isDbClusterError, type Logger } from '@dbcluster/protocol'
import { createSqlPlanner } from '@dbcluster/sql'
import { type WebSocket, WebSocketServer } from 'ws'
import { type CallComponents, type CallContext, callNodes } from '../call-nodes.js'
import type { GuardComponents } from '../guards/guards.js'
import type { Reservation } from '../guards/resource-limiter.js'
import { checkDensity } from '../request/json-density.js'
import type { OnDisconnect } from '../request/request.js'
import { databaseOfHost } from './database-of-host.js'
import { NodeExecutor } from './executor.js'

/**
 * Protocol versions in order of preference (https://github.com/tursodatabase/libsql/blob/main/docs/HRANA_3_SPEC.md).
 */
const PROTOCOLS = ['hrana3', 'hrana2', 'hrana1']
/** Sockets with a credential in this process: the default number of connections. An app gets half, and a database half of that. */
const SOCKETS_MAX = 10_000
/** The gateway closes a socket that has more unread bytes than this. */
const UNREAD_MAX_BYTES = 64 * 1024 * 1024
/** Concurrent requests per socket. At this limit, the gateway stops reading from the socket. */
const IN_FLIGHT_MAX = 1_000
/** Interval between pings. A client must respond before the next ping. */
const PING_INTERVAL_MS = 30_000
/** RFC 6455, section 7.4.1. */
const GOING_AWAY = 1001
const PROTOCOL_ERROR = 1002
const POLICY_VIOLATION = 1008

/** Collaborators of {@link LibsqlSockets}. */
export interface SocketsComponents extends GuardComponents, CallComponents {
  readonly logger: Logger
}

/** Serves libSQL clients over WebSockets. */
export class LibsqlSockets {
  readonly #components: SocketsComponents
  readonly #planner = createSqlPlanner()
  readonly #server: WebSocketServer
  readonly #slots: Shares

  constructor(components: SocketsComponents, socketsMax = SOCKETS_MAX) {
    this.#slots = new Shares(socketsMax)
    this.#components = components
    this.#server = new WebSocketServer({
      noServer: true,
      maxPayload: components.config.bodyMaxBytes,
      handleProtocols: (offered) => PROTOCOLS.find((protocol) => offered.has(protocol)) ?? false,
    })
  }

  /** Handles an HTTP upgrade request. */
  upgrade(incoming: IncomingMessage, socket: Duplex, head: Buffer): void {
    const database = this.#databaseOf(incoming)
    if (database === undefined) return refuse(socket, '404 Not Found')
    if (!this.#mayConnect(incoming)) return refuse(socket, '403 Forbidden')
    this.#server.handleUpgrade(incoming, socket, head, (webSocket) => this.#serve(webSocket, incoming, database))
  }

  /** Closes all sockets, so that clients reconnect to another server. Open transactions are rolled back. */
  close(): void {
    for (const webSocket of this.#server.clients) webSocket.close(GOING_AWAY, 'this server is stopping')
  }

  /**
   * Returns the database from the path `/db/users/`, or from the host name if the path is `/`. Returns undefined for
   * other paths.
   */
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

  /** @throws DbClusterError if the nodes refuse the credential */
  async #holderOf(caller: CallContext): Promise<Holder> {
    const { databases, ...principal } = (await callNodes<'whoami'>(this.#components, { op: 'whoami' }, caller)).result
    return holderOf({ ...principal, ...(databases && { databases: [...databases] }) })
  }

  /** @returns a function that frees the slot @throws DbClusterError `CONCURRENCY_LIMITED` */
  #takeSlot(holder: Holder): () => void {
    const leave = this.#slots.take(holder)
    if (leave !== undefined) return leave
    const { of, held } = this.#slots.usedUp(holder)
    throw new DbClusterError('CONCURRENCY_LIMITED', `this ${of} has ${held} WebSockets here, which is its share`, {
      hint: 'close the clients that you no longer use, or connect with an http: URL',
    })
  }

  #serve(webSocket: WebSocket, { headers }: IncomingMessage, database: string): void {
    const requestId = crypto.randomUUID()
    const disconnectListeners = new Set<() => void>()
    const onDisconnect: OnDisconnect = (listener) => {
      disconnectListeners.add(listener)
      return () => disconnectListeners.delete(listener)
    }
    const { limiter, logger } = this.#components
    const bearer = /^bearer +(\S+) *$/i.exec(headers.authorization ?? '')?.[1]
    let counted: { readonly credential: string; readonly reservation: Reservation } | undefined
    /** The socket counts as one request of its latest credential, however many requests it carries. */
    const countFor = (credential: string): Reservation => {
      if (counted?.credential === credential) return counted.reservation
      const reservation = limiter.reserve(credential)
      counted?.reservation.release()
      counted = { credential, reservation }
      return reservation
    }
    let hasGreeted = false
    let leaveSlot: (() => void) | undefined
    const session = new SocketSession(
      {
        planner: this.#planner,
        executorFor: (credential = '') =>
          new NodeExecutor(this.#components, { credential, requestId, onDisconnect, database }),
        verify: async (credential = '') => {
          hasGreeted = true
          countFor(credential)
          const holder = await this.#holderOf({ credential, requestId, onDisconnect })
          leaveSlot?.()
          if (webSocket.readyState === webSocket.OPEN) leaveSlot = this.#takeSlot(holder)
        },
        onRefused: () => webSocket.close(POLICY_VIOLATION, 'the hello was refused'),
        hold: (bytes) => counted?.reservation.reserveResponse(bytes) ?? (() => undefined),
        send: (message) => {
          if (webSocket.readyState === webSocket.OPEN) webSocket.send(message)
          if (webSocket.bufferedAmount > UNREAD_MAX_BYTES) webSocket.terminate()
        },
      },
      bearer,
    )
    let inFlight = 0
    const fail = (error: unknown): void => {
      const reason = isDbClusterError(error) ? error : new DbClusterError('INTERNAL', String(error))
      logger.debug('A WebSocket was closed', { request_id: requestId, code: reason.code, reason: reason.message })
      webSocket.close(PROTOCOL_ERROR, reason.code)
      void session.close()
    }
    const receive = async (text: string): Promise<void> => {
      let free: (() => void) | undefined
      inFlight += 1
      if (inFlight >= IN_FLIGHT_MAX) webSocket.pause()
      try {
        // Until it has a credential, a socket shares its limits with no other.
        free = (counted?.reservation ?? countFor(bearer ?? requestId)).reserveResponse(text.length)
        // A refused hello closes the socket, so only known clients get many values parsed.
        if (checkDensity(text, 'libsql') && !hasGreeted)
          throw new DbClusterError('UNAUTHENTICATED', 'a large message came before the hello')
        await session.receive(text)
      } catch (error) {
        // At once: the next message may be in the same packet, and must not run without this one.
        fail(error)
      } finally {
        free?.()
        inFlight -= 1
        if (webSocket.isPaused) webSocket.resume()
      }
    }
    webSocket.on('message', (data) => {
      // A socket that is closing could not send the answer.
      if (webSocket.readyState === webSocket.OPEN) void receive(String(data))
    })
    const stopPinging = keepAlive(webSocket)
    webSocket.on('error', () => webSocket.terminate())
    webSocket.on('close', () => {
      stopPinging()
      leaveSlot?.()
      counted?.reservation.release()
      for (const listener of disconnectListeners) listener()
      void session.close()
    })
  }
}

/** Pings the client, and closes the socket when a pong is missing. Returns a function that stops the pings. */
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

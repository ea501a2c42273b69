import type { Server, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'

/** Open connections, each with its latest responses. {@link pendingOf} returns those that are unfinished. */
export type Connections = Map<Socket, ServerResponse[]>

/**
 * Tracks connections, because Node's `closeIdleConnections` skips connections that have not sent a request yet.
 * @see https://nodejs.org/api/http.html#servercloseidleconnections
 */
export const trackConnections = (server: Server, event: 'connection' | 'secureConnection'): Connections => {
  const connections: Connections = new Map()
  server.on(event, (socket: Socket) => {
    const responses: ServerResponse[] = []
    connections.set(socket, responses)
    socket.once('close', () => {
      connections.delete(socket)
      // Node.js 20 closes only the response that owns the socket. The responses queued behind it would leak.
      // Node.js 24 closes them in its next tick, which runs before this microtask.
      queueMicrotask(() => {
        for (const response of pendingOf(responses)) if (response.socket === null) response.emit('close')
      })
    })
  })
  return connections
}

/** Drops the responses that have closed, which they do in order. That is cheaper than a listener for each of them. */
export const pendingOf = (responses: ServerResponse[]): ServerResponse[] => {
  while (responses[0]?.closed === true) responses.shift()
  return responses
}

/** Ends the connection of a stopping server after this response, unless others follow it. */
export const endAfter = (response: ServerResponse, socket: Socket, responses: ServerResponse[]): void => {
  if (!response.headersSent) response.setHeader('connection', 'close')
  response.once('close', () => {
    if (pendingOf(responses).length === 0) socket.end()
  })
}

/** Pending requests per connection. HTTP/1.1 responds in order, so a client gains nothing by sending more. */
const PENDING_MAX = 32

/**
 * Adds the response of a new request to its connection. Closes a connection that has too many pending requests, or whose last
 * response was already sent. A client that received a 408 must not find that its request ran.
 * @returns false if the connection is closed, in which case the caller drops the request
 */
export const admitRequest = (connections: Connections, server: Server, response: ServerResponse): boolean => {
  const { socket } = response.req
  const pending = pendingOf(connections.get(socket) ?? [])
  if (pending.push(response) > PENDING_MAX || socket.destroyed || socket.writableEnded) {
    socket.destroy()
    return false
  }
  if (!server.listening) endAfter(response, socket, pending)
  return true
}

/** Interval between checks for unread responses. */
const SWEEP_INTERVAL_MS = 1_000
/** Time that a client has to read a response of any size. */
const READ_GRACE_MS = 10_000
/** After the grace period, the client must keep up this rate: 0.5 Mbit/s. */
const READ_MIN_BYTES_PER_MS = 64

/**
 * Disconnects clients that read too slowly, because their responses hold memory. Returns a function that stops the
 * checks.
 */
export const closeSlowReaders = (connections: Connections): (() => void) => {
  const waiting = new Map<Socket, { readonly sinceMs: number; readonly bytes: number }>()
  const timer = setInterval(() => {
    const nowMs = performance.now()
    for (const socket of waiting.keys()) if (!connections.has(socket)) waiting.delete(socket)
    for (const [socket, pending] of connections) {
      const unread = pendingOf(pending).some((response) => response.writableEnded && !response.writableFinished)
      if (!unread) {
        waiting.delete(socket)
        continue
      }
      const backlog = waiting.get(socket) ?? { sinceMs: nowMs, bytes: socket.writableLength }
      waiting.set(socket, backlog)
      if (nowMs - backlog.sinceMs > READ_GRACE_MS + backlog.bytes / READ_MIN_BYTES_PER_MS) socket.destroy()
    }
  }, SWEEP_INTERVAL_MS)
  timer.unref()
  return () => clearInterval(timer)
}

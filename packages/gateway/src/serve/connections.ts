import type { Server, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'

/** Open connections, each with the answers that are not finished on it. */
export type Connections = Map<Socket, Set<ServerResponse>>

/**
 * Node's own `closeIdleConnections` leaves connections alone on which nothing was asked yet, so we keep count.
 * @see https://nodejs.org/api/http.html#servercloseidleconnections
 */
export const trackConnections = (server: Server, event: 'connection' | 'secureConnection'): Connections => {
  const connections: Connections = new Map()
  server.on(event, (socket: Socket) => {
    const pending = new Set<ServerResponse>()
    connections.set(socket, pending)
    socket.once('close', () => {
      connections.delete(socket)
      // Node.js 20 closes only the response that has the socket. Those behind it would be kept, with all that waits for their end.
      // Node.js 24 closes them in its next tick, which comes before this microtask.
      queueMicrotask(() => {
        for (const response of pending) if (response.socket === null) response.emit('close')
      })
    })
  })
  server.prependListener('request', ({ socket }, response: ServerResponse) => {
    const pending = connections.get(socket)
    pending?.add(response)
    if (!server.listening) response.setHeader('connection', 'close')
    response.once('close', () => {
      pending?.delete(response)
      if (!server.listening && pending?.size === 0) socket.end()
    })
  })
  return connections
}

/** Requests that may wait for their answers on one connection: HTTP/1.1 gives answers in turn, so further ones gain nothing. */
const PENDING_MAX = 32

/**
 * Whether a connection has asked so much more than was answered that it is ended; what it still brings is dropped. So is what
 * comes after its last answer: a client that was told that its request came too late must not find it carried out.
 */
export const closeIfOverLimit = (connections: Connections, socket: Socket): boolean => {
  const isOpen = !socket.destroyed && !socket.writableEnded
  if (isOpen && (connections.get(socket)?.size ?? 0) <= PENDING_MAX) return false
  socket.destroy()
  return true
}

/** How often unread answers are looked at. */
const SWEEP_INTERVAL_MS = 1_000
/** Time that any answer gets to be read. */
const READ_GRACE_MS = 10_000
/** A reader may be this slow beyond that: 0.5 Mbit/s. */
const READ_MIN_BYTES_PER_MS = 64

/** Cuts off clients that don't read their answers; what they hold is memory. Returns how to stop. */
export const closeSlowReaders = (connections: Connections): (() => void) => {
  const waiting = new Map<Socket, { readonly sinceMs: number; readonly bytes: number }>()
  const timer = setInterval(() => {
    const nowMs = performance.now()
    for (const socket of waiting.keys()) if (!connections.has(socket)) waiting.delete(socket)
    for (const [socket, pending] of connections) {
      const unread = [...pending].some((response) => response.writableEnded && !response.writableFinished)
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

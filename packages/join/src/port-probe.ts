import { once } from 'node:events'
import { connect, createServer, type Server } from 'node:net'

/* One side listens on a port and sends its peer id. The other side dials the port and compares. */

/** How long a dial waits for the peer id. */
const PROBE_MS = 5_000

/** Listens on a port, and sends `peerId` to each caller. @throws Error if the port cannot be had */
export const offerPort = async (host: string, port: number, peerId: string): Promise<Server> => {
  const server = createServer((socket) => socket.on('error', () => undefined).end(peerId, () => socket.destroy()))
  await once(server.listen({ host, port, exclusive: true }), 'listening')
  return server.unref()
}

/** Dials a port that `peerId` offers, and sends nothing. @returns why the peer is not reached there, or null if it is */
export const probePort = (host: string, port: number, peerId: string): Promise<string | null> =>
  new Promise((resolve) => {
    const socket = connect({ host, port })
    const end = (fault: string | null): void => {
      clearTimeout(timer)
      socket.destroy()
      resolve(fault)
    }
    const other = 'another program answers there'
    const timer = setTimeout(() => end(socket.connecting ? `no response in ${PROBE_MS / 1_000} s` : other), PROBE_MS)
    let received = ''
    socket.on('data', (bytes) => {
      received += bytes.toString('latin1')
      if (received.length >= peerId.length) end(received === peerId ? null : other)
    })
    socket.on('end', () => end(other))
    socket.on('error', (error: NodeJS.ErrnoException) => end(error.code ?? error.message))
  })

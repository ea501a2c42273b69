import { once } from 'node:events'
import { createServer, type IncomingMessage } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'

/** A server that is ready, and loses the response of every write. */
export interface LossyServer {
  readonly url: string
  /** How many writes it has got. */
  lost: number
  close(): void
}

/** @param handle runs for each write, before the server cuts its connection. Other requests get `NO_LEADER` */
export const serveLossy = async (
  handle: (request: IncomingMessage, body: string) => Promise<void>,
): Promise<LossyServer> => {
  const server = createServer((request, response) => {
    if (request.url?.startsWith('/readyz')) return void response.end()
    if (!request.url?.endsWith('/exec'))
      return void response.writeHead(503).end('{"error":{"code":"NO_LEADER","message":""}}')
    lossy.lost += 1
    const cut = (): void => void request.socket.destroy()
    text(request)
      .then((body) => handle(request, body))
      .then(cut, cut)
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const lossy = {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    lost: 0,
    close: () => void server.close(),
  }
  return lossy
}

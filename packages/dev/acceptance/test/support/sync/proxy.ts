import { once } from 'node:events'
import { createServer, type IncomingMessage, request, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'

/** What happens to the next response with pages. */
export interface Interruption {
  /** How much of the body the client gets first, below 1. With 0, it gets no headers either. */
  readonly share: number
  /** Runs at that point, while the rest waits. */
  readonly meanwhile?: () => Promise<unknown>
  readonly losesRest: boolean
  /** Runs when the rest has been sent. */
  readonly afterwards?: () => Promise<unknown>
}

/** The one address of a client. It passes requests to a server of the test's cluster. */
export class SyncProxy {
  target = ''
  /** Is cleared when it happens. */
  interruption: Interruption | undefined
  /** The work of the last interruption. */
  work: Promise<unknown> | undefined
  /** The bytes of all responses with pages. */
  pageBytes = 0
  readonly #server = createServer({ keepAliveTimeout: 0 }, (incoming, outgoing) => {
    void this.#pass(incoming, outgoing).catch(() => outgoing.destroy())
  })

  /** @returns its URL */
  async listen(): Promise<string> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening')
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`
  }

  close(): void {
    this.#server.close().closeAllConnections()
  }

  async #pass(incoming: IncomingMessage, outgoing: ServerResponse): Promise<void> {
    const { method, headers, url: path } = incoming
    const onward = incoming.pipe(request(this.target, { method, headers, path })).on('error', () => outgoing.destroy())
    const [response] = (await once(onward, 'response')) as [IncomingMessage]
    const length = Number(response.headers['content-length'])
    outgoing.writeHead(response.statusCode ?? 502, response.headers)
    if (response.headers['content-type'] === 'application/octet-stream') this.pageBytes += length
    const planned = response.headers['content-type'] === 'application/octet-stream' ? this.interruption : undefined
    let leftBytes = planned ? Math.floor(planned.share * length) : -1
    for await (const chunk of response as AsyncIterable<Buffer>) {
      if (planned === undefined || leftBytes < 0 || leftBytes >= chunk.length) outgoing.write(chunk)
      else {
        if (leftBytes > 0) await new Promise((resolve) => outgoing.write(chunk.subarray(0, leftBytes), resolve))
        this.interruption = undefined
        this.work = planned.meanwhile?.()
        await this.work
        if (planned.losesRest) return void outgoing.destroy()
        outgoing.write(chunk.subarray(leftBytes))
      }
      leftBytes -= chunk.length
    }
    outgoing.end()
    if (planned?.afterwards !== undefined) this.work = planned.afterwards()
  }
}

import { Cancellation, type CancelSignal, mayRepeat, type Operation } from '@dbcluster/protocol/client'
import { Server } from './server.js'

/** While a request waits, its server has to show this often that it is up. */
const WATCH_MS = 1_000
/** The same for a live query, which waits most of the time. */
const WATCH_LIVE_MS = 5_000

/** What the choice of a server needs to know about a call. */
export interface Sending {
  readonly signal: CancelSignal
  /** The servers that have failed since the call's last pause. */
  readonly failed: ReadonlySet<Server>
  /** Whether the server has to prove first that it is up, because the request cannot be sent twice. */
  readonly needsProof: boolean
}

/** Chooses among the URLs of a client. A single URL gets every request, and no probe. */
export class Servers {
  readonly #all: readonly Server[]
  /** When no server is up, the client tries them round-robin. */
  #turn = 0

  constructor(urls: readonly string[], send: typeof fetch, closing: CancelSignal) {
    this.#all = urls.map((url) => new Server(url, send, closing))
  }

  /** The first server that is up and has not failed. Otherwise any that a probe finds up, or else the next in turn. */
  async choose({ signal, failed, needsProof }: Sending): Promise<Server> {
    const all = this.#all
    if (all.length === 1) return all[0] as Server
    for (const server of all) {
      if (server.isDown) server.probe()
      else if (!failed.has(server) && (!needsProof || (await server.answers(signal)))) return server
    }
    const found = await firstToAnswer(all, signal)
    const reachable = all.filter((server) => server.isReachable)
    const rest = reachable.length > 0 ? reachable : all
    return found ?? (rest[this.#turn++ % rest.length] as Server)
  }

  /** Whether a call can go on without a pause. */
  hasAnother(failed: ReadonlySet<Server>): boolean {
    return this.#all.some((server) => !server.isDown && !failed.has(server))
  }

  /** For an error about `server`: its URL, or all URLs if all are down. */
  describe(server: Server): string {
    return this.#all.every(({ isDown }) => isDown) ? this.#all.map(({ url }) => url).join(', ') : server.url
  }

  /** Probes a server after a failure that may be its own or that of a database. */
  suspect(server: Server): void {
    if (this.#all.length > 1) server.probe(WATCH_MS)
  }

  /**
   * Probes a server while a request waits for it: a machine that is switched off closes no connection. If it is down and another
   * one is up, this aborts a request that may be repeated. Other requests wait on, because the server may only have stalled.
   * @returns a function to call when the request has ended
   */
  watch(server: Server, operation: Operation, request: AbortController): () => void {
    if (this.#all.length === 1) return () => undefined
    const ended = new Cancellation()
    const check = async (): Promise<void> => {
      if ((await server.answers(ended)) || ended.aborted || !mayRepeat(operation)) return
      if ((await firstToAnswer(this.#all, ended)) && server.isDown) request.abort()
    }
    const timer = setInterval(() => void check(), operation.op === 'watch' ? WATCH_LIVE_MS : WATCH_MS)
    return () => {
      clearInterval(timer)
      ended.abort()
    }
  }
}

const firstToAnswer = (servers: readonly Server[], signal: CancelSignal): Promise<Server | undefined> =>
  Promise.any(servers.map(async (server) => ((await server.answers(signal)) ? server : Promise.reject()))).catch(
    () => undefined,
  )

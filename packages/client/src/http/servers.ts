import {
  Cancellation,
  type CancelSignal,
  mayRepeat,
  needsLeader,
  type Operation,
  type ResultMeta,
} from '@dbcluster/protocol/client'
import { databaseKey, hintsAtLeader } from '../leader-hint.js'
import { Leaders } from './leaders.js'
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
  /** The key of the database whose leader's node should get the request. */
  readonly database?: string | undefined
}

/** An operation that has succeeded. */
interface Served {
  readonly operation: Operation
  readonly meta: ResultMeta
}

/** Chooses among the URLs of a client. A single URL gets every request, and no probe. */
export class Servers {
  readonly #all: readonly Server[]
  readonly #leaders: Leaders
  /** When no server is up, the client tries them round-robin. */
  #turn = 0

  constructor(urls: readonly string[], send: typeof fetch, closing: CancelSignal) {
    this.#all = urls.map((url) => new Server(url, send, closing))
    this.#leaders = new Leaders(this.#all)
  }

  /** The key of an operation's database, if its leader matters for the choice. */
  databaseOf(operation: Operation, credential: string | undefined): string | undefined {
    return this.#all.length > 1 && needsLeader(operation) ? databaseKey(operation, credential) : undefined
  }

  /**
   * The first server that is up and has not failed, beginning with that of the database's leader. Otherwise any that a probe finds up,
   * or else the next in turn.
   */
  async choose({ signal, failed, needsProof, database }: Sending): Promise<Server> {
    const all = this.#all
    if (all.length === 1) return all[0] as Server
    const leader = database === undefined ? undefined : this.#leaders.serverOf(database)
    for (const server of leader === undefined ? all : [leader, ...all]) {
      if (server.isDown) server.probe()
      else if (!failed.has(server) && (!needsProof || (await server.answers(signal)))) return server
    }
    const found = await firstToAnswer(all, signal)
    const reachable = all.filter((server) => server.isReachable)
    const rest = reachable.length > 0 ? reachable : all
    return found ?? (rest[this.#turn++ % rest.length] as Server)
  }

  /** Takes the hint of a response. A gateway or a load balancer chooses the node itself, so it keeps its requests. */
  learn({ peerId }: Server, { database }: Sending, { operation, meta }: Served): void {
    if (database === undefined) return
    if (peerId === undefined) this.#leaders.delete(database)
    else if (hintsAtLeader(operation, meta, peerId)) this.#leaders.set(database, meta.servedBy)
  }

  /** Drops the hint of a call that has failed, so that a wrong hint cannot make later calls fail too. */
  forget({ database }: Sending): void {
    if (database !== undefined) this.#leaders.delete(database)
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

import { LruMap } from 'toad-cache'
import type { Server } from './server.js'

/** Most databases with a hint. Beyond that, the least recently used hint is dropped. */
export const HINTS_MAX = 4_096
/** A hint ends after this time, so that a database that is only read returns to the first URL. */
const HINT_MS = 60_000
/** The client probes its URLs after this many hints at nodes without a known URL. A short script would gain nothing from the probes. */
export const MISSES_BEFORE_PROBES = 8
/** The least time between two such probes of a URL. The leader's node may have no URL in the list. */
const PROBE_INTERVAL_MS = 10_000

interface Hint {
  readonly peerId: string
  readonly untilMs: number
}

/**
 * Remembers which node leads which database. A hint is a peer id and never an address, so it can only select one of the client's own
 * URLs. If it is wrong, that node forwards the request, and the response corrects the hint.
 */
export class Leaders {
  readonly #servers: readonly Server[]
  readonly #hints = new LruMap<Hint>(HINTS_MAX)
  #misses = 0

  constructor(servers: readonly Server[]) {
    this.#servers = servers
  }

  /** The server of the database's leader, if it is known. It may be down. */
  serverOf(database: string): Server | undefined {
    const hint = this.#hints.get(database)
    return hint !== undefined && performance.now() < hint.untilMs ? this.#find(hint.peerId) : undefined
  }

  /** Stores a hint. If the URL of its node is unknown, probes look for it in the background. */
  set(database: string, peerId: string): void {
    this.#hints.set(database, { peerId, untilMs: performance.now() + HINT_MS })
    if (this.#find(peerId) !== undefined || ++this.#misses < MISSES_BEFORE_PROBES) return
    this.#misses = 0
    for (const server of this.#servers) server.probe(PROBE_INTERVAL_MS)
  }

  delete(database: string): void {
    this.#hints.delete(database)
  }

  #find(peerId: string): Server | undefined {
    return this.#servers.find((server) => server.peerId === peerId)
  }
}

import { PeerMap } from './peer-map.js'
import { ReplayWindow } from './replay-window.js'

/** How many runs (process lifetimes) are tracked per peer. Beyond this limit, the oldest run counts as ended, and its messages are rejected. */
const RUNS_MAX = 4

interface Author {
  /** The id of the author's current process run, taken from the handshake. Undefined while the author is not connected. */
  present: string | undefined
  readonly windows: Map<string, ReplayWindow>
  /** The ids of the author's earlier process runs. Messages from those runs are rejected. */
  readonly ended: Set<string>
}

/**
 * Detects replayed gossip messages, without a clock or any state on disk.
 * Each message names its author (a peer), the author's run (one process lifetime), and a counter. A counter is accepted only once per run.
 */
export class Authors {
  readonly #authors = new PeerMap<Author>(
    () => ({ present: undefined, windows: new Map(), ended: new Set() }),
    (_, { present }) => present !== undefined,
  )

  /** How many authors are tracked. */
  get size(): number {
    return this.#authors.size
  }

  /** Records that a peer has connected. `run` identifies its current process; messages from its earlier processes are rejected from now on. */
  connected(peerId: string, run: Uint8Array): void {
    const author = this.#authors.of(peerId)
    const name = nameOf(run)
    if (author.present !== undefined && author.present !== name) this.#end(author, author.present)
    for (const other of author.windows.keys()) if (other !== name) this.#end(author, other)
    author.ended.delete(name)
    author.present = name
  }

  /** Forgets the author's current process run, because the author may restart while it is disconnected. */
  disconnected(peerId: string): void {
    const author = this.#authors.get(peerId)
    if (author !== undefined) author.present = undefined
  }

  /** Records a message, and returns whether it is new. Pass only authenticated messages, because each recorded message uses memory. */
  take(peerId: string, run: Uint8Array, counter: bigint): boolean {
    const author = this.#authors.of(peerId)
    const name = nameOf(run)
    // Reject messages from a process run that has ended. While the author is connected, accept only the run named in its handshake.
    if (author.ended.has(name) || (author.present !== undefined && author.present !== name)) return false
    let window = author.windows.get(name)
    if (window === undefined) {
      window = new ReplayWindow()
      author.windows.set(name, window)
      const [oldest] = author.windows.keys()
      if (author.windows.size > RUNS_MAX && oldest !== undefined) this.#end(author, oldest)
    }
    return window.take(counter)
  }

  #end(author: Author, run: string): void {
    author.windows.delete(run)
    author.ended.add(run)
    const [oldest] = author.ended
    if (author.ended.size > RUNS_MAX && oldest !== undefined) author.ended.delete(oldest)
  }
}

const nameOf = (run: Uint8Array): string => Buffer.from(run).toString('base64')

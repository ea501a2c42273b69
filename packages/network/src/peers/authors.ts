import { PeerMap } from './peer-map.js'
import { ReplayWindow } from './replay-window.js'

/** How many runs (process starts) of one author are tracked. Beyond that, the messages of the oldest run count as replays. */
const RUNS_MAX = 4

interface Author {
  /** The author's current run, as its handshake has proven. Undefined while the author is not connected. */
  present: string | undefined
  readonly windows: Map<string, ReplayWindow>
  /** The author's earlier runs. Their messages are rejected. */
  readonly ended: Set<string>
}

/**
 * Detects replayed gossip. Each start of an author's process is a new "run". While an author is connected, only messages of the
 * run from its handshake are accepted. Otherwise any run that has not ended is accepted. Each message is accepted once. This
 * needs no clock, and no stored state on the author's side.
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

  /** Records the run of an author that has connected, and ends all its other runs. */
  connected(peerId: string, run: Uint8Array): void {
    const author = this.#authors.of(peerId)
    const name = nameOf(run)
    if (author.present !== undefined && author.present !== name) this.#end(author, author.present)
    for (const other of author.windows.keys()) if (other !== name) this.#end(author, other)
    author.ended.delete(name)
    author.present = name
  }

  /** Forgets which run is current, because the author may restart. */
  disconnected(peerId: string): void {
    const author = this.#authors.get(peerId)
    if (author !== undefined) author.present = undefined
  }

  /** Records a message, and returns whether it is new. Call this only for authenticated messages, because it uses memory. */
  take(peerId: string, run: Uint8Array, counter: bigint): boolean {
    const author = this.#authors.of(peerId)
    const name = nameOf(run)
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

import type { Proposal } from '../events.js'

/** A delta counts with this many more bytes, for its name and positions. */
const DELTA_HEAD_BYTES = 200

/** What a write takes of an entry. */
export const bytesOf = ({ content }: Pick<Proposal, 'content'>): number => content.length + DELTA_HEAD_BYTES

/** Writes that wait for an entry, in one queue for each app (I10). */
export class Shares {
  /** The app whose last turn is longest ago comes first. */
  readonly #queues = new Map<string, Set<Proposal>>()

  get isEmpty(): boolean {
    return this.#queues.size === 0
  }

  add(proposal: Proposal): void {
    this.#queues.set(proposal.app, (this.#queues.get(proposal.app) ?? new Set<Proposal>()).add(proposal))
  }

  delete(proposal: Proposal): void {
    const queue = this.#queues.get(proposal.app)
    if (queue?.delete(proposal) && queue.size === 0) this.#queues.delete(proposal.app)
  }

  /** Takes the writes of one entry. Each app first gets an equal share, and then what the others have left. The first write always fits. */
  take(maxBytes: number): readonly Proposal[] {
    const taken: Proposal[] = []
    let leftBytes = maxBytes
    for (const shareBytes of [maxBytes / this.#queues.size, maxBytes]) {
      for (const [app, queue] of [...this.#queues]) {
        let usedBytes = 0
        for (const proposal of queue) {
          const bytes = bytesOf(proposal)
          if (taken.length > 0 && (bytes > leftBytes || usedBytes + bytes > shareBytes)) break
          queue.delete(proposal)
          taken.push(proposal)
          usedBytes += bytes
          leftBytes -= bytes
        }
        if (usedBytes > 0) this.#queues.delete(app)
        if (queue.size > 0) this.#queues.set(app, queue)
      }
    }
    return taken
  }
}

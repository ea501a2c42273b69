import type { NodeMessageType } from '@dbcluster/protocol'

/** Messages whose values stay in memory, so it pays to deduplicate them. */
export const KEPT: ReadonlySet<NodeMessageType> = new Set([
  'METADATA_UPDATE',
  'DATABASE_CREATE_CONFIRM',
  'NODE_ACCEPTOR_STORE',
])
/** Enough for the values of about a thousand databases. */
export const POOL_LIMIT = 10_000

/** Fields whose objects are often equal: in the record and the vote of one name, or in those of many names. */
const OFTEN_EQUAL: ReadonlySet<string> = new Set(['decree', 'ballot', 'promised', 'clock', 'content'])

type Fields = Record<string, unknown>

/**
 * Deduplicates decoded values. Records, votes and replicas repeat the same peer ids, Raft ids and decrees, and the decoder makes
 * a copy of each. A node keeps these values for every database and never changes them, so they can be shared.
 */
export class ValuePool {
  readonly #limit: number
  readonly #texts = new Map<string, string>()
  /** The shared objects, keyed by their JSON text. */
  readonly #objects = new Map<string, unknown>()

  /** @param limit the most texts and objects in the pool. At the limit the pool is emptied, which costs one more copy of each value */
  constructor(limit: number) {
    this.#limit = limit
  }

  /** Modifies plain data: replaces each part by an equal value from the pool. */
  share<T>(value: T): T {
    if (this.#texts.size + this.#objects.size >= this.#limit) {
      this.#texts.clear()
      this.#objects.clear()
    }
    return this.#share(value) as T
  }

  #share(value: unknown): unknown {
    if (typeof value === 'string') {
      const known = this.#texts.get(value)
      if (known === undefined) this.#texts.set(value, value)
      return known ?? value
    }
    if (typeof value !== 'object' || value === null) return value
    // Copy the array to save memory: an array that grew by `push` has allocated at least 17 items.
    if (Array.isArray(value)) return value.map((item) => this.#share(item))
    const fields = value as Fields
    for (const key of Object.keys(fields))
      fields[key] = OFTEN_EQUAL.has(key) ? this.#shareObject(fields[key]) : this.#share(fields[key])
    return fields
  }

  #shareObject(value: unknown): unknown {
    const text = JSON.stringify(value)
    const shared = this.#objects.get(text) ?? this.#share(value)
    this.#objects.set(text, shared)
    return shared
  }
}

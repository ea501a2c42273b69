import type { NodeMessageType } from '@dbcluster/protocol'

/** Messages whose content a node keeps for each name. */
export const KEPT: ReadonlySet<NodeMessageType> = new Set([
  'METADATA_UPDATE',
  'DATABASE_CREATE_CONFIRM',
  'NODE_ACCEPTOR_STORE',
])
/** The values of about a thousand names. */
export const POOL_LIMIT = 10_000

/** Fields whose objects are often equal: in the record and the vote of one name, or in those of many names. */
const OFTEN_EQUAL: ReadonlySet<string> = new Set(['decree', 'ballot', 'promised', 'clock', 'content'])

type Fields = Record<string, unknown>

/**
 * Makes equal parts of decoded values one object. Records, votes and replicas repeat the same peer ids, Raft ids and decrees, and the decoder
 * makes a copy of each. A node keeps these values for each name, and never changes one.
 */
export class ValuePool {
  readonly #limit: number
  readonly #texts = new Map<string, string>()
  /** By their JSON. */
  readonly #objects = new Map<string, unknown>()

  /** @param limit texts and objects that it remembers. At this bound it begins again, which costs one more copy of each */
  constructor(limit: number) {
    this.#limit = limit
  }

  /** Replaces parts of plain data, in place, by equal ones that were seen before. */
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
    // An array that grew by `push` has room for 17 items.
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

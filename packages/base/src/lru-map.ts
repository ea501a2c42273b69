/** Optional settings of an {@link LruMap}. */
export interface LruMapInit<V> {
  /** Limits the sum of the entries' sizes. An entry that alone exceeds `max` is not stored. */
  readonly size?: {
    readonly max: number
    /** Must always return the same number for the same entry. */
    readonly of: (value: V, key: string) => number
  }
  /** Called for each entry that the map removes to stay within its limits. */
  readonly onEvict?: (value: V, key: string) => void
}

/** A map of limited size. At the limit it evicts the least recently used entry. */
export class LruMap<V> {
  /** A `Map` keeps the order of insertion, so the least recently used entry is the first. */
  readonly #entries = new Map<string, V>()
  readonly #entriesMax: number
  readonly #init: LruMapInit<V>
  #totalSize = 0
  /** Moving an entry makes V8 rebuild a small map, so the last one stays where it is. */
  #newest: string | undefined

  constructor(entriesMax: number, init: LruMapInit<V> = {}) {
    this.#entriesMax = entriesMax
    this.#init = init
  }

  /** The number of entries. */
  get size(): number {
    return this.#entries.size
  }

  /** Returns the value and marks it as the most recently used. */
  get(key: string): V | undefined {
    const value = this.#entries.get(key)
    if (value === undefined || key === this.#newest) return value
    this.#entries.delete(key)
    this.#entries.set(key, value)
    this.#newest = key
    return value
  }

  /** Returns the value without marking it as used. */
  peek(key: string): V | undefined {
    return this.#entries.get(key)
  }

  set(key: string, value: V): void {
    const { size, onEvict } = this.#init
    const sizeMax = size?.max ?? 0
    const added = size?.of(value, key) ?? 0
    this.delete(key)
    if (added > sizeMax) return
    this.#entries.set(key, value)
    this.#newest = key
    this.#totalSize += added
    while (this.#entries.size > this.#entriesMax || this.#totalSize > sizeMax) {
      const [oldest] = this.#entries
      if (oldest === undefined) return
      this.delete(oldest[0])
      onEvict?.(oldest[1], oldest[0])
    }
  }

  delete(key: string): void {
    const value = this.#entries.get(key) as V
    if (this.#entries.delete(key)) this.#totalSize -= this.#init.size?.of(value, key) ?? 0
  }

  clear(): void {
    this.#entries.clear()
    this.#totalSize = 0
  }

  /** The values, least recently used first. Does not count as a use. */
  values(): IterableIterator<V> {
    return this.#entries.values()
  }
}

import { LRUCache } from 'lru-cache'

/** Optional settings of an {@link LruMap}. */
export interface LruMapInit<V> {
  /** Limits the sum of the entries' sizes. An entry that alone exceeds `max` is not stored. None counts less than `max / entriesMax`. */
  readonly size?: {
    readonly max: number
    readonly of: (value: V, key: string) => number
  }
  /** Called for each entry that the map removes to stay within its limits. */
  readonly onEvict?: (value: V, key: string) => void
}

/**
 * An `LRUCache` that takes memory only for the entries that it has. With its option `max`, the library allocates all entries at once,
 * and overwrites them whenever the cache becomes empty. So both limits are given to it as a size.
 */
export class LruMap<V extends NonNullable<unknown>> extends LRUCache<string, V> {
  constructor(entriesMax: number, { size, onEvict }: LruMapInit<V> = {}) {
    const maxSize = size?.max ?? entriesMax
    const least = Math.max(1, Math.floor(maxSize / entriesMax))
    super({
      maxSize,
      sizeCalculation: (value, key) => Math.max(least, size?.of(value, key) ?? 0),
      ...(onEvict && { disposeAfter: (value, key, reason) => reason === 'evict' && onEvict(value, key) }),
    })
  }
}

/** Keys in code-unit order, found by binary search; adding one moves memory, which is cheap at 100,000 keys. */
export class SortedKeys {
  readonly #keys: string[] = []

  get size(): number {
    return this.#keys.length
  }

  /** Adds a key that is not there yet. */
  add(key: string): void {
    // A store gives its keys in order.
    if (key > (this.#keys.at(-1) ?? '')) this.#keys.push(key)
    else this.#keys.splice(this.#lowerBound(key), 0, key)
  }

  /** The keys that begin with `prefix` and come after `after`, in order. Add no key while you iterate. */
  *startingWith(prefix: string, after = ''): Generator<string> {
    for (let at = this.#lowerBound(after < prefix ? prefix : `${after}\0`); at < this.#keys.length; at += 1) {
      const key = this.#keys[at]
      if (key === undefined || !key.startsWith(prefix)) return
      yield key
    }
  }

  #lowerBound(key: string): number {
    let low = 0
    let high = this.#keys.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if ((this.#keys[middle] ?? '') < key) low = middle + 1
      else high = middle
    }
    return low
  }
}

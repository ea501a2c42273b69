/** With more added entries, the next map gets a base of its own. */
const ADDED_MAX = 128

/** Another map with some new keys. It shares that map, so a transaction that creates many tables does not copy all of them for each. */
export class ExtendedMap<V> implements ReadonlyMap<string, V> {
  readonly #base: ReadonlyMap<string, V>
  readonly #added: ReadonlyMap<string, V>

  /** @param entries their keys must not be in `map`, which must never change */
  constructor(map: ReadonlyMap<string, V>, entries: readonly (readonly [string, V])[] = []) {
    const [base, added] = #base in map ? [map.#base, map.#added] : [map, []]
    const all = new Map<string, V>([...added, ...entries])
    this.#base = all.size > ADDED_MAX ? new Map([...base, ...all]) : base
    this.#added = all.size > ADDED_MAX ? new Map() : all
  }

  get size(): number {
    return this.#base.size + this.#added.size
  }

  get(key: string): V | undefined {
    return this.#base.get(key) ?? this.#added.get(key)
  }

  has(key: string): boolean {
    return this.#base.has(key) || this.#added.has(key)
  }

  forEach(visit: (value: V, key: string, map: ReadonlyMap<string, V>) => void): void {
    for (const [key, value] of this) visit(value, key, this)
  }

  *entries(): MapIterator<[string, V]> {
    yield* this.#base
    yield* this.#added
  }

  *keys(): MapIterator<string> {
    for (const [key] of this) yield key
  }

  *values(): MapIterator<V> {
    for (const [, value] of this) yield value
  }

  [Symbol.iterator](): MapIterator<[string, V]> {
    return this.entries()
  }
}

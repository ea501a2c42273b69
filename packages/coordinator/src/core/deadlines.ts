interface Deadline {
  readonly key: string
  readonly atMs: number
}

/** At most one deadline for each key, in a binary heap: the earliest is found at once, and a change costs O(log n). */
export class Deadlines {
  readonly #heap: Deadline[] = []
  /** Where each key is in the heap. */
  readonly #indexes = new Map<string, number>()

  get size(): number {
    return this.#heap.length
  }

  /** The earliest deadline; `Infinity` if there is none. */
  get firstMs(): number {
    return this.#heap[0]?.atMs ?? Number.POSITIVE_INFINITY
  }

  has(key: string): boolean {
    return this.#indexes.has(key)
  }

  /** Replaces the deadline of a key. `Infinity` removes it. */
  set(key: string, atMs: number): void {
    if (atMs === Number.POSITIVE_INFINITY) this.delete(key)
    else this.#sift({ key, atMs }, this.#indexes.get(key) ?? this.#heap.length)
  }

  delete(key: string): void {
    const index = this.#indexes.get(key)
    if (index === undefined) return
    this.#indexes.delete(key)
    const last = this.#heap.pop()
    if (last !== undefined && last.key !== key) this.#sift(last, index)
  }

  /** Removes the deadlines that have come, at most `limit`. @returns their keys, by time and then by key */
  takeDue(nowMs: number, limit = Number.POSITIVE_INFINITY): string[] {
    const keys: string[] = []
    for (let first = this.#heap[0]; first !== undefined && first.atMs <= nowMs; first = this.#heap[0]) {
      if (keys.length >= limit) break
      keys.push(first.key)
      this.delete(first.key)
    }
    return keys
  }

  /** Puts a deadline at a free index, and moves it up or down until the heap is in order. */
  #sift(deadline: Deadline, free: number): void {
    const heap = this.#heap
    let index = free
    for (;;) {
      const parent = (index - 1) >> 1
      const left = 2 * index + 1
      const child = isBefore(heap[left + 1], heap[left]) ? left + 1 : left
      const next = isBefore(deadline, heap[parent]) ? parent : isBefore(heap[child], deadline) ? child : -1
      const other = heap[next]
      if (other === undefined) return this.#put(deadline, index)
      this.#put(other, index)
      index = next
    }
  }

  #put(deadline: Deadline, index: number): void {
    this.#heap[index] = deadline
    this.#indexes.set(deadline.key, index)
  }
}

const isBefore = (a: Deadline | undefined, b: Deadline | undefined): boolean =>
  a !== undefined && b !== undefined && (a.atMs < b.atMs || (a.atMs === b.atMs && a.key < b.key))

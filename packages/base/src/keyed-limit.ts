import pLimit, { type LimitFunction } from 'p-limit'

/** A `p-limit` for each key. A key takes memory only while it has tasks. */
export class KeyedLimit {
  readonly #concurrency: number
  readonly #keys = new Map<string, { readonly limit: LimitFunction; tasks: number }>()

  /** @param concurrency how many tasks with the same key run at once */
  constructor(concurrency: number) {
    this.#concurrency = concurrency
  }

  /** Tasks with the same key start in the order of the calls, and never before the call returns. */
  run<T>(key: string, task: () => T | PromiseLike<T>): Promise<T> {
    const queue = this.#keys.get(key) ?? { limit: pLimit(this.#concurrency), tasks: 0 }
    this.#keys.set(key, queue)
    queue.tasks += 1
    return queue.limit(task).finally(() => {
      if (--queue.tasks === 0) this.#keys.delete(key)
    })
  }
}

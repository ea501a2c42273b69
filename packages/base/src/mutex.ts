const ignore = (): void => undefined

/** Runs tasks one at a time, in the order of the calls. A task that fails does not affect the next one. */
export class Mutex {
  #last: Promise<void> = Promise.resolve()

  /** Runs `task` after all earlier tasks have finished. The task never starts before this call returns. */
  run<T>(task: () => T | PromiseLike<T>): Promise<T> {
    const result = this.#last.then(task)
    this.#last = result.then(ignore, ignore)
    return result
  }

  /** Resolves when the tasks that are queued now have finished. Never rejects. */
  idle(): Promise<void> {
    return this.#last
  }
}

/** A {@link Mutex} for each key. A key takes memory only while it has tasks. */
export class KeyedMutex {
  readonly #last = new Map<string, Promise<void>>()

  /** Runs `task` after all earlier tasks with the same key have finished. */
  run<T>(key: string, task: () => T | PromiseLike<T>): Promise<T> {
    const result = (this.#last.get(key) ?? Promise.resolve()).then(task)
    const forget = (): void => {
      if (this.#last.get(key) === last) this.#last.delete(key)
    }
    const last = result.then(forget, forget)
    this.#last.set(key, last)
    return result
  }

  /** Resolves when no key has a task, including tasks that are queued in the meantime. Never rejects. */
  async idle(): Promise<void> {
    while (this.#last.size > 0) await Promise.all(this.#last.values())
  }
}

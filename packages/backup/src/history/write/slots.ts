/** Runs a limited number of tasks at the same time. The others wait in the order of their calls. */
export class Slots {
  #free: number
  readonly #waiting = new Set<() => void>()

  constructor(count: number) {
    this.#free = count
  }

  /** @throws the reason of the signal, if it fires before the task has begun */
  async run<T>(task: () => Promise<T>, signal: AbortSignal): Promise<T> {
    signal.throwIfAborted()
    if (this.#free > 0) this.#free -= 1
    else await new Promise<void>((resolve) => this.#waiting.add(resolve))
    try {
      signal.throwIfAborted()
      return await task()
    } finally {
      const [next] = this.#waiting
      if (next === undefined) this.#free += 1
      else this.#waiting.delete(next)
      next?.()
    }
  }
}

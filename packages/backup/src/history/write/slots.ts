/** Runs a limited number of tasks at the same time. The others wait in the order of their calls. */
export class Slots {
  #free: number
  readonly #waiting = new Set<() => void>()

  constructor(count: number) {
    this.#free = count
  }

  /**
   * @param task may give its slot up before it ends
   * @throws the reason of the signal, if it fires before the task has begun
   */
  async run<T>(task: (release: () => void) => Promise<T>, signal: AbortSignal): Promise<T> {
    signal.throwIfAborted()
    if (this.#free > 0) this.#free -= 1
    else await new Promise<void>((resolve) => this.#waiting.add(resolve))
    let isHeld = true
    const release = (): void => {
      if (isHeld) this.#handOn()
      isHeld = false
    }
    try {
      signal.throwIfAborted()
      return await task(release)
    } finally {
      release()
    }
  }

  #handOn(): void {
    const [next] = this.#waiting
    if (next === undefined) this.#free += 1
    else this.#waiting.delete(next)
    next?.()
  }
}

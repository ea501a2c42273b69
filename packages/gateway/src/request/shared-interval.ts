/** A place in a {@link SharedInterval}. It is empty after the callback has been removed. */
export interface Scheduled {
  callback: (() => void) | undefined
}

/** Runs many callbacks at a fixed interval with one timer. A timer for each request costs measurable processor time, and so does a `Set`. */
export class SharedInterval {
  readonly #intervalMs: number
  #scheduled: Scheduled[] = []
  #timer: NodeJS.Timeout | undefined

  constructor(intervalMs: number) {
    this.#intervalMs = intervalMs
  }

  /** Runs the callback at each tick, until `delete` removes it. The timer does not keep the process alive. */
  add(callback: () => void): Scheduled {
    const scheduled = { callback }
    this.#scheduled.push(scheduled)
    this.#timer ??= setInterval(() => this.#tick(), this.#intervalMs).unref()
    return scheduled
  }

  /** Most callbacks are removed before the next one is added. The places of the others go at the next tick. */
  delete(scheduled: Scheduled): void {
    scheduled.callback = undefined
    if (this.#scheduled.at(-1) === scheduled) this.#scheduled.pop()
  }

  #tick(): void {
    for (const { callback } of [...this.#scheduled]) callback?.()
    this.#scheduled = this.#scheduled.filter(({ callback }) => callback !== undefined)
    if (this.#scheduled.length > 0) return
    clearInterval(this.#timer)
    this.#timer = undefined
  }
}

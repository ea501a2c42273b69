/** Runs many callbacks at a fixed interval with one timer. A timer for each request costs measurable processor time. */
export class SharedInterval {
  readonly #intervalMs: number
  readonly #callbacks = new Set<() => void>()
  #timer: NodeJS.Timeout | undefined

  constructor(intervalMs: number) {
    this.#intervalMs = intervalMs
  }

  /** Runs the callback at each tick, until `delete` removes it. The timer does not keep the process alive. */
  add(callback: () => void): void {
    this.#callbacks.add(callback)
    this.#timer ??= setInterval(() => this.#tick(), this.#intervalMs).unref()
  }

  delete(callback: () => void): void {
    this.#callbacks.delete(callback)
  }

  #tick(): void {
    for (const callback of this.#callbacks) callback()
    if (this.#callbacks.size > 0) return
    clearInterval(this.#timer)
    this.#timer = undefined
  }
}

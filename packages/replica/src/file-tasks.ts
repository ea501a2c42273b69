/** The tasks in which other programs use the file of one sleeping replica. */
export class FileTasks {
  readonly #running = new Set<Promise<unknown>>()
  #ending = new AbortController()

  get isEmpty(): boolean {
    return this.#running.size === 0
  }

  /** Runs a task. Its signal is aborted when the file is about to change. @returns undefined if that has happened; also its error is then dropped */
  async run<T>(task: (ending: AbortSignal) => Promise<T>): Promise<T | undefined> {
    const { signal } = this.#ending
    const running = task(signal)
    this.#running.add(running)
    await Promise.allSettled([running])
    this.#running.delete(running)
    return signal.aborted ? undefined : running
  }

  /** Aborts all tasks, and waits for them. */
  async end(): Promise<void> {
    if (this.isEmpty) return
    this.#ending.abort()
    this.#ending = new AbortController()
    await Promise.allSettled(this.#running)
  }
}

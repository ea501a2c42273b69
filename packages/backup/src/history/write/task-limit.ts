import pLimit, { type LimitFunction } from 'p-limit'

/** Runs a limited number of tasks at the same time. The others wait in the order of their calls. */
export class TaskLimit {
  readonly #limit: LimitFunction

  constructor(count: number) {
    this.#limit = pLimit(count)
  }

  /**
   * @param task may give its slot up before it ends
   * @throws the reason of the signal, if it fires before the task has begun
   */
  async run<T>(task: (release: () => void) => Promise<T>, signal: AbortSignal): Promise<T> {
    signal.throwIfAborted()
    const release = await new Promise<() => void>(
      (admit) => void this.#limit(() => new Promise<void>((end) => admit(end))),
    )
    try {
      signal.throwIfAborted()
      return await task(release)
    } finally {
      release()
    }
  }
}

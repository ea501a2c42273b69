import PQueue from 'p-queue'

/** Runs a limited number of tasks at the same time. The others wait in the order of their calls. */
export class Slots {
  readonly #queue: PQueue

  constructor(count: number) {
    this.#queue = new PQueue({ concurrency: count })
  }

  /**
   * @param task may give its slot up before it ends
   * @throws the reason of the signal, if it fires before the task has begun
   */
  async run<T>(task: (release: () => void) => Promise<T>, signal: AbortSignal): Promise<T> {
    signal.throwIfAborted()
    const release = await this.#acquire()
    try {
      signal.throwIfAborted()
      return await task(release)
    } finally {
      release()
    }
  }

  /** The queue gets no signal: it would add a listener for each of thousands of waiting tasks. */
  #acquire(): Promise<() => void> {
    return new Promise((admit) => void this.#queue.add(() => new Promise<void>((release) => admit(release))))
  }
}

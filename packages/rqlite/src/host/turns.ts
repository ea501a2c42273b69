interface Turn {
  readonly done: Promise<unknown>
  /** Tells it, and those before it, that something waits for their end. */
  readonly supersede: () => void
}

/** Lets what is done with one thing happen one after the other, by the thing's name. */
export class Turns {
  readonly #last = new Map<string, Turn>()

  /**
   * Does something after all that was begun with this name before.
   * @param work its signal aborts when other work waits for its end
   */
  take<T>(name: string, work: (superseded: AbortSignal) => Promise<T>): Promise<T> {
    this.#last.get(name)?.supersede()
    return this.queue(name, work)
  }

  /** The same, without telling anything under way that something waits for it. */
  queue<T>(name: string, work: (superseded: AbortSignal) => Promise<T>): Promise<T> {
    const before = this.#last.get(name)
    const superseded = new AbortController()
    const done = (before?.done ?? Promise.resolve()).catch(() => undefined).then(() => work(superseded.signal))
    const supersede = (): void => {
      superseded.abort()
      before?.supersede()
    }
    const turn: Turn = { done, supersede }
    this.#last.set(name, turn)
    return done.finally(() => {
      if (this.#last.get(name) === turn) this.#last.delete(name)
    })
  }

  /** Tells everything under way not to wait any longer. */
  supersedeAll(): void {
    for (const turn of this.#last.values()) turn.supersede()
  }

  /** Resolves when nothing is under way. */
  async ended(): Promise<void> {
    while (this.#last.size > 0) await Promise.allSettled([...this.#last.values()].map(({ done }) => done))
  }
}

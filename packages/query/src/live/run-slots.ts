/** Lets a number of tasks with the same key run at once. The others wait in the order of their calls; the limit of streams bounds them. */
export class RunSlots {
  readonly #slots: number
  readonly #keys = new Map<string, { running: number; readonly waiting: (() => void)[] }>()

  constructor(slots: number) {
    this.#slots = slots
  }

  async run<T>(key: string, task: () => Promise<T>): Promise<T> {
    const state = this.#keys.get(key) ?? { running: 0, waiting: [] }
    this.#keys.set(key, state)
    if (state.running < this.#slots) state.running += 1
    else await new Promise<void>((resolve) => state.waiting.push(resolve))
    try {
      return await task()
    } finally {
      const next = state.waiting.shift()
      if (next === undefined) state.running -= 1
      else next()
      if (state.running === 0) this.#keys.delete(key)
    }
  }
}

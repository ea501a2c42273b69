import PQueue from 'p-queue'

/** Lets a number of tasks with the same key run at once. The others wait in the order of their calls; the limit of streams bounds them. */
export class RunSlots {
  readonly #slots: number
  readonly #queues = new Map<string, PQueue>()

  constructor(slots: number) {
    this.#slots = slots
  }

  run<T>(key: string, task: () => Promise<T>): Promise<T> {
    let queue = this.#queues.get(key)
    if (queue === undefined) {
      queue = new PQueue({ concurrency: this.#slots }).once('idle', () => this.#queues.delete(key))
      this.#queues.set(key, queue)
    }
    return queue.add(task)
  }
}

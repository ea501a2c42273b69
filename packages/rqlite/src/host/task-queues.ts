import { KeyedLimit } from '@dbcluster/base'

/** Runs the tasks of each replica one at a time. A new task can ask the tasks ahead of it to stop. */
export class TaskQueues {
  readonly #mutex = new KeyedLimit(1)
  /** Maps each running or waiting task to the name of its replica, and to its result. */
  readonly #tasks = new Map<AbortController, { readonly name: string; readonly result: Promise<unknown> }>()
  readonly #beforeTake: ((name: string) => Promise<void>) | undefined

  /** @param beforeTake begins each task of {@link take}. Only such a task may start a replica, or move or replace its directory */
  constructor(beforeTake?: (name: string) => Promise<void>) {
    this.#beforeTake = beforeTake
  }

  /**
   * Asks the earlier tasks of the replica `name` to stop, waits for them to end, and then runs `work`.
   * @param work receives a signal, which aborts if `take` is called again for the same replica
   */
  take<T>(name: string, work: (superseded: AbortSignal) => Promise<T>): Promise<T> {
    for (const [task, earlier] of [...this.#tasks]) if (earlier.name === name) task.abort()
    const before = this.#beforeTake
    return this.queue(name, before ? (superseded) => before(name).then(() => work(superseded)) : work)
  }

  /** Like {@link take}, once `ready` has resolved. Other tasks run meanwhile, and a later `take` calls this one off. */
  takeAfter(name: string, ready: Promise<void>, work: (superseded: AbortSignal) => Promise<void>): Promise<void> {
    const task = new AbortController()
    const result = ready
      .then(
        () => (task.signal.aborted ? undefined : this.take(name, work)),
        (error: unknown) => (task.signal.aborted ? undefined : Promise.reject(error)),
      )
      .finally(() => this.#tasks.delete(task))
    this.#tasks.set(task, { name, result })
    return result
  }

  /** Like {@link take}, but does not abort the signals of earlier tasks. */
  queue<T>(name: string, work: (superseded: AbortSignal) => Promise<T>): Promise<T> {
    const task = new AbortController()
    const result = this.#mutex.run(name, () => work(task.signal)).finally(() => this.#tasks.delete(task))
    this.#tasks.set(task, { name, result })
    return result
  }

  /** Aborts the signals of all tasks. */
  supersedeAll(): void {
    for (const task of [...this.#tasks.keys()]) task.abort()
  }

  /** Resolves when no task is running or waiting. */
  async ended(): Promise<void> {
    while (this.#tasks.size > 0) await Promise.allSettled([...this.#tasks.values()].map(({ result }) => result))
  }
}

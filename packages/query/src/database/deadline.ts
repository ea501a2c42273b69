import { setMaxListeners } from 'node:events'
import { setTimeout as pause } from 'node:timers/promises'
import { DbClusterError } from '@dbcluster/protocol'

type Listener = (error: DbClusterError) => void

/**
 * The time of one request. It is over when the caller no longer waits, too. Most requests need no `AbortSignal`: it takes
 * longer to make than a read by key, so there is one only where somebody asks for it.
 */
export class Deadline {
  readonly #timeoutMs: number
  readonly #startedMs = performance.now()
  readonly #timer: NodeJS.Timeout
  readonly #listeners = new Set<Listener>()
  #controller: AbortController | undefined
  #error: DbClusterError | undefined

  constructor(timeoutMs: number) {
    this.#timeoutMs = timeoutMs
    const timeOut = (): void =>
      this.#over(
        new DbClusterError('TIMEOUT', `the request took longer than its ${timeoutMs} ms`, {
          hint: 'check the status of the database, and try again; or set a longer timeoutMs',
          details: { timeoutMs },
        }),
      )
    this.#timer = setTimeout(timeOut, timeoutMs)
  }

  /** Why it is over: `TIMEOUT` or `CANCELLED`. */
  get error(): DbClusterError | undefined {
    return this.#error
  }

  /** For interfaces that take one. */
  get signal(): AbortSignal {
    if (this.#controller === undefined) {
      this.#controller = new AbortController()
      // Each statement of a batch has one.
      setMaxListeners(0, this.#controller.signal)
    }
    if (this.#error !== undefined) this.#controller.abort(this.#error)
    return this.#controller.signal
  }

  /** Milliseconds left, at least 0. */
  leftMs(): number {
    return Math.max(0, this.#timeoutMs - (performance.now() - this.#startedMs))
  }

  /** @throws DbClusterError `TIMEOUT`, `CANCELLED` when it is over */
  check(): void {
    if (this.#error !== undefined) throw this.#error
  }

  /** Calls the listener when it is over, at once if it is already. Returns a function that stops listening. */
  onOver(listener: Listener): () => void {
    if (this.#error !== undefined) listener(this.#error)
    else this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  /** Waits for work that others wait for too: the work goes on without this caller. @throws DbClusterError `TIMEOUT`, `CANCELLED` */
  wait<T>(work: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const stopListening = this.onOver(reject)
      void work.then(resolve, reject).finally(stopListening)
    })
  }

  /** Resolves after a pause. @throws DbClusterError `TIMEOUT`, `CANCELLED` when it is over before */
  pause(ms: number): Promise<void> {
    return this.wait(pause(ms))
  }

  /** The caller no longer waits for the answer. */
  readonly cancel = (): void => this.#over(new DbClusterError('CANCELLED', 'the caller cancelled the request'))

  /** The request has its answer. */
  end(): void {
    clearTimeout(this.#timer)
    this.#listeners.clear()
  }

  #over(error: DbClusterError): void {
    if (this.#error !== undefined) return
    this.#error = error
    clearTimeout(this.#timer)
    this.#controller?.abort(error)
    for (const listener of this.#listeners) listener(error)
    this.#listeners.clear()
  }
}

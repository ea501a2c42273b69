import { setMaxListeners } from 'node:events'
import { setTimeout as pause } from 'node:timers/promises'
import { Cancellation, type CancelSignal, DbClusterError } from '@dbcluster/protocol'

type DeadlineListener = (error: DbClusterError) => void

/**
 * The time limit of one request. It also expires when the caller cancels the request. The `AbortSignal` is created on
 * first use, because creating one takes longer than a read by key.
 */
export class Deadline {
  readonly #timeoutMs: number
  readonly #startedMs = performance.now()
  readonly #timer: NodeJS.Timeout
  readonly #listeners = new Set<DeadlineListener>()
  #controller: AbortController | undefined
  #cancellation: Cancellation | undefined
  #error: DbClusterError | undefined

  /** @param signal cancels it */
  constructor(timeoutMs: number, signal?: CancelSignal) {
    this.#timeoutMs = timeoutMs
    const timeOut = (): void =>
      this.#over(
        new DbClusterError('TIMEOUT', `the request took longer than its ${timeoutMs} ms`, {
          hint: 'check the status of the database, and try again; or set a longer timeoutMs',
          details: { timeoutMs },
        }),
      )
    this.#timer = setTimeout(timeOut, timeoutMs)
    if (signal?.aborted === true) this.cancel()
    signal?.addEventListener('abort', this.cancel, { once: true })
  }

  /** Why the deadline expired: `TIMEOUT` or `CANCELLED`. */
  get error(): DbClusterError | undefined {
    return this.#error
  }

  /** Aborts when the deadline expires. */
  get signal(): AbortSignal {
    if (this.#controller === undefined) {
      this.#controller = new AbortController()
      // Each statement of a batch adds a listener.
      setMaxListeners(0, this.#controller.signal)
    }
    if (this.#error !== undefined) this.#controller.abort(this.#error)
    return this.#controller.signal
  }

  /** The same, at a fraction of the cost. */
  get cancelSignal(): CancelSignal {
    this.#cancellation ??= new Cancellation()
    if (this.#error !== undefined) this.#cancellation.abort(this.#error)
    return this.#cancellation
  }

  /** Milliseconds left, at least 0. */
  leftMs(): number {
    return Math.max(0, this.#timeoutMs - (performance.now() - this.#startedMs))
  }

  /** @throws DbClusterError `TIMEOUT`, `CANCELLED` when the deadline has expired */
  check(): void {
    if (this.#error !== undefined) throw this.#error
  }

  /** Calls the listener when the deadline expires, or at once if it has expired. Returns a function that stops listening. */
  onOver(listener: DeadlineListener): () => void {
    if (this.#error !== undefined) listener(this.#error)
    else this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  /** Waits for shared work. The work continues after the deadline. @throws DbClusterError `TIMEOUT`, `CANCELLED` */
  wait<T>(work: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const stopListening = this.onOver(reject)
      void work.then(resolve, reject).finally(stopListening)
    })
  }

  /** Resolves after a pause. @throws DbClusterError `TIMEOUT`, `CANCELLED` when the deadline expires first */
  pause(ms: number): Promise<void> {
    return this.wait(pause(ms))
  }

  /** Expires the deadline with `CANCELLED`. */
  readonly cancel = (): void => this.#over(new DbClusterError('CANCELLED', 'the caller cancelled the request'))

  /** Stops the timer. Call it when the request has finished. */
  end(): void {
    clearTimeout(this.#timer)
    this.#listeners.clear()
  }

  #over(error: DbClusterError): void {
    if (this.#error !== undefined) return
    this.#error = error
    clearTimeout(this.#timer)
    this.#controller?.abort(error)
    this.#cancellation?.abort(error)
    for (const listener of this.#listeners) listener(error)
    this.#listeners.clear()
  }
}

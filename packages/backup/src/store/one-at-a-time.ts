import pLimit from 'p-limit'

/**
 * Runs calls that may hang one after the other. A network file system that is gone holds every thread that touches it, and
 * Node.js has four for all files of a process: with one call at a time it can hold only one of them.
 */
export class OneAtATime {
  readonly #mutex = pLimit(1)

  /** @throws the reason of the signal, as soon as it fires: the call itself cannot be ended */
  run<T>(call: () => Promise<T>, signal: AbortSignal): Promise<T> {
    const result = this.#mutex(() => {
      signal.throwIfAborted()
      return call()
    })
    return new Promise((resolve, reject) => {
      const onAbort = (): void => reject(signal.reason)
      signal.addEventListener('abort', onAbort, { once: true })
      result.then(resolve, reject).finally(() => signal.removeEventListener('abort', onAbort))
    })
  }
}

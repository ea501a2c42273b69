import type { StopRecord } from '@dbcluster/protocol'
import type { StoppedFile } from './integrity.js'

/** A fold waits for tasks unless the WAL is full, so it rarely ends one. */
const TRIES_MAX = 3

/** The file of a sleeper under a lease. */
export interface LeasedFile extends StoppedFile {
  readonly released: Pick<AbortSignal, 'aborted'>
}

/** Work on that file. It must keep to the file's `frames`. SQLite may open the original only as immutable, or as the reader does. */
export type FileTask<T> = (leased: StoppedFile, ending: AbortSignal) => Promise<T>

/** The tasks in which other programs use the file of one sleeping replica. Deltas only add frames, so they end no task. */
export class FileTasks {
  readonly #stopped: () => StopRecord | undefined
  readonly #isWritten: () => boolean
  readonly #running = new Set<Promise<unknown>>()
  #ending = new AbortController()

  /** @param isWritten whether the replica may be taking deltas */
  constructor(stopped: () => StopRecord | undefined, isWritten: () => boolean) {
    this.#stopped = stopped
    this.#isWritten = isWritten
  }

  get isEmpty(): boolean {
    return this.#running.size === 0
  }

  /**
   * Runs a task under a lease. Its signal is aborted when the file is about to change. After a fold, it runs again.
   * @returns undefined if there is no lease, or if the sleep has ended. The task's error is then dropped too
   */
  async run<T>(lease: () => Promise<LeasedFile | undefined>, task: FileTask<T>): Promise<T | undefined> {
    for (let tries = 1; ; tries += 1) {
      const [before, leased] = [this.#stopped(), await lease()]
      const done = leased?.released.aborted === false ? await this.#runOnce(leased, task) : undefined
      const now = this.#stopped()
      if (!isSameSleep(now, leased?.stopped ?? before)) return undefined
      if (done !== undefined) return done.result
      // The first delta may also have passed the proof of sleep.
      const mayRetry = this.#isWritten() && (leased !== undefined || now !== before)
      if (!mayRetry || tries === TRIES_MAX) return undefined
    }
  }

  /** Aborts all tasks, and waits for them. */
  async end(): Promise<void> {
    if (this.isEmpty) return
    this.#ending.abort()
    this.#ending = new AbortController()
    await Promise.allSettled(this.#running)
  }

  async #runOnce<T>(leased: StoppedFile, task: FileTask<T>): Promise<{ readonly result: T } | undefined> {
    const { signal } = this.#ending
    const running = task(leased, signal)
    this.#running.add(running)
    await Promise.allSettled([running])
    this.#running.delete(running)
    return signal.aborted ? undefined : { result: await running }
  }
}

const isSameSleep = (a: StopRecord | undefined, b: StopRecord | undefined): boolean =>
  a !== undefined && a.clusterId === b?.clusterId && a.run === b.run

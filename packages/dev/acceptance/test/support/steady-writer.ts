import { setTimeout as pause } from 'node:timers/promises'
import { eventually } from '@dbcluster/testkit'

/** Writes rows with new names, as long as it runs. A write that fails is not repeated. */
export class SteadyWriter {
  readonly acknowledged: string[] = []
  readonly errors: unknown[] = []
  readonly #ended: Promise<void>
  #isStopped = false

  constructor(prefix: string, write: (name: string) => Promise<unknown>) {
    this.#ended = (async () => {
      for (let n = 0; !this.#isStopped; n++, await pause(100)) {
        const name = `${prefix} ${n}`
        await write(name).then(
          () => this.acknowledged.push(name),
          (error: unknown) => this.errors.push(error),
        )
      }
    })()
  }

  /** Resolves after three more acknowledged writes. */
  async goesOn(): Promise<void> {
    const wanted = this.acknowledged.length + 3
    await eventually('writes succeed', () => this.acknowledged.length >= wanted)
  }

  /** Resolves when the last write has ended. */
  stop(): Promise<void> {
    this.#isStopped = true
    return this.#ended
  }
}

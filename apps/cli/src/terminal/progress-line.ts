import type { Screen } from './screen.js'
import { formatBytes } from './units.js'

/** The progress of a job. */
export interface ShownStatus {
  readonly phase: string
  readonly bytes: number | null
  /** The completed fraction of the work, from 0 to 1. */
  readonly progress?: number
}

/** Shows progress in one line of a terminal. Shows nothing if the stream is not a terminal. */
export class ProgressLine {
  readonly #stream: Screen
  #shown = ''
  #phase = ''
  #phaseSinceMs = 0

  constructor(stream: Screen) {
    this.#stream = stream
  }

  show(text: string): void {
    if (!this.#stream.isTTY || text === this.#shown) return
    this.#shown = text
    this.#stream.write(`\r\u001b[K${text}`)
  }

  /** Shows a phase and how long it has lasted, as `users: replicating 480 MB, 33 %, 12 s`. */
  showStatus(name: string, { phase, bytes, progress }: ShownStatus): void {
    if (phase !== this.#phase) {
      this.#phase = phase
      this.#phaseSinceMs = performance.now()
    }
    const details = [
      bytes === null ? phase : `${phase} ${formatBytes(bytes)}`,
      ...(progress === undefined ? [] : [`${Math.floor(100 * progress)} %`]),
      `${Math.floor((performance.now() - this.#phaseSinceMs) / 1_000)} s`,
    ]
    this.show(`${name}: ${details.join(', ')}`)
  }

  clear(): void {
    if (this.#shown !== '') this.#stream.write('\r\u001b[K')
    this.#shown = ''
  }
}

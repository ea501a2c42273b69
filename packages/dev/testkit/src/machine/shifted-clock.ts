import { renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { REPOSITORY } from '../repository.js'

const PRELOAD = join(REPOSITORY, 'packages', 'dev', 'testkit', 'shifted-clock.cjs')

/**
 * The wall clock of one node and its serving processes. It does not touch the clock of the machine. rqlited is a static Go program that
 * reads the kernel's clock directly, so the times of its entries and its checks of certificates stay true.
 */
export class ShiftedClock {
  readonly #file: string

  /** @param file holds the shift. Its directory must exist */
  constructor(file: string) {
    this.#file = file
  }

  /** A launcher for the node whose clock this is. */
  get launcher(): readonly string[] {
    return ['env', `NODE_OPTIONS=--require ${JSON.stringify(PRELOAD)}`, `TEST_CLOCK_FILE=${this.#file}`]
  }

  /** Sets the clock ahead by this time, or behind if it is negative; 0 corrects it. A running node follows within 20 ms. */
  shift(skewMs: number): void {
    writeFileSync(`${this.#file}.new`, String(skewMs))
    renameSync(`${this.#file}.new`, this.#file)
  }
}

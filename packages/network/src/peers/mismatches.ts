import type { Logger } from '@dbcluster/protocol'
import type { Listeners } from '../listeners.js'

/** Hosts remembered as reported. Beyond it, all may be reported again. */
const REPORTED_MAX = 256

const HINT =
  'both machines need the same network.secret, or the same network key; `dbcluster keys show` prints its fingerprint'

/** The parts of the host that {@link Mismatches} uses. */
export interface MismatchesParts {
  readonly logger: Logger
  readonly keyMismatch: Listeners<[address: string]>
}

/** Reports the peers that seem to have another network key. */
export class Mismatches {
  readonly #parts: MismatchesParts
  readonly #reported = new Set<string>()

  constructor(parts: MismatchesParts) {
    this.#parts = parts
  }

  /** Reports to the application each time, and to the log once per host, because a node retries for ever. */
  report(address: string): void {
    const { keyMismatch, logger } = this.#parts
    keyMismatch.emit(address)
    // Without the port, which differs for each incoming connection.
    const host = address.split('/').slice(0, 3).join('/')
    if (this.#reported.has(host)) return
    if (this.#reported.size >= REPORTED_MAX) this.#reported.clear()
    this.#reported.add(host)
    logger.warn('Network key mismatch suspected', { address, hint: HINT })
  }
}

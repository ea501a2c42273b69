import type { Logger } from '@dbcluster/protocol'
import type { Connection, MultiaddrConnection } from '@libp2p/interface'
import type { Listeners } from '../listeners.js'
import type { MismatchCause } from '../network.js'
import { bareAddress } from './address-book.js'

/** Hosts remembered as reported. Beyond it, all may be reported again. */
const REPORTED_MAX = 256

const WARNINGS: Readonly<Record<MismatchCause, readonly [message: string, hint: string]>> = {
  key: [
    'Network key mismatch suspected',
    'both machines need the same network.secret, or the same network key; `dbcluster keys show` prints its fingerprint',
  ],
  version: [
    'A peer runs an incompatible version',
    'it is a node of the first release (0.1.0, commit 01cdc4c), which cannot be a member beside later ones. Stop all nodes of that release and start them with this one; their data opens as it is. See docs/upgrading.md',
  ],
}

/** The parts of the host that {@link Mismatches} uses. */
export interface MismatchesParts {
  readonly logger: Logger
  readonly keyMismatch: Listeners<[address: string, cause: MismatchCause]>
}

/** Knows the peers that differ from this host: by their network key, or because they are of the first release. */
export class Mismatches {
  readonly #parts: MismatchesParts
  readonly #reported = new Set<string>()
  /** Remote addresses, with their ports, of the open connections that peers of the first release have made. */
  readonly #firstRelease = new Set<string>()

  constructor(parts: MismatchesParts) {
    this.#parts = parts
  }

  /** Reports to the application each time, and to the log once per host, because a node retries for ever. */
  report(address: string, cause: MismatchCause): void {
    const { keyMismatch, logger } = this.#parts
    keyMismatch.emit(address, cause)
    // Without the port, which differs for each incoming connection.
    const subject = `${cause} ${address.split('/').slice(0, 3).join('/')}`
    if (this.#reported.has(subject)) return
    if (this.#reported.size >= REPORTED_MAX) this.#reported.clear()
    this.#reported.add(subject)
    const [message, hint] = WARNINGS[cause]
    logger.warn(message, { address, hint })
  }

  /** The other side is of the first release. Only nodes listen, so a peer that we have dialled is a node. */
  onFirstRelease(connection: MultiaddrConnection): void {
    const address = connection.remoteAddr.toString()
    if (connection.direction === 'outbound') return this.report(address, 'version')
    this.#firstRelease.add(address)
    connection.addEventListener('close', () => this.#firstRelease.delete(address))
  }

  /** Whether a peer of the first release has made this connection. libp2p hands on nothing of it but the address. */
  isFirstRelease({ direction, remoteAddr }: Connection): boolean {
    return direction === 'inbound' && this.#firstRelease.has(bareAddress(remoteAddr))
  }
}

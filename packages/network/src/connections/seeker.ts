import type { Logger } from '@dbcluster/protocol'
import { type Multiaddr, multiaddr } from '@multiformats/multiaddr'
import type { Admission } from '../admission/admission.js'
import { BOUNDS } from '../bounds.js'
import type { NetworkConfig } from '../config.js'
import type { AddressBook } from '../peers/address-book.js'
import type { Connections } from './connections.js'
import { redialDelayMs, TOLD_AFTER } from './redialer.js'

interface Sought {
  readonly address: string
  /** Dials since a member was last lost here. The pause grows with them. */
  dials: number
  /** Dials in a row that led to no member. */
  failures: number
  /** The peer that answered the last dial. */
  peerId?: string | undefined
  /** Set between two dials. */
  timer?: NodeJS.Timeout | undefined
}

/** The parts of the host that {@link Seeker} uses. */
export interface SeekerParts {
  readonly config: NetworkConfig
  readonly logger: Logger
  readonly addresses: AddressBook
  readonly admission: Admission
  readonly connections: Connections
  readonly limit: { refusal(peerId: string): string | undefined }
}

/**
 * Connects to whichever member is at an address that has no peer id. It dials each address for good, also after a
 * success: a name may lead to this host itself or to another member until its DNS record is corrected.
 */
export class Seeker {
  readonly #parts: SeekerParts
  /** Empty while the host is stopped. */
  #sought: readonly Sought[] = []

  constructor(parts: SeekerParts) {
    this.#parts = parts
  }

  start(): void {
    this.#sought = this.#parts.config.soughtAddresses.map((address) => ({ address, dials: 0, failures: 0 }))
    for (const sought of this.#sought) void this.#attempt(sought)
  }

  stop(): void {
    for (const { timer } of this.#sought) clearTimeout(timer)
    this.#sought = []
  }

  /** Called when the encryption of a dial has named the peer. @returns true if the dial should end here, without a connection */
  answered(address: Multiaddr, peerId: string): boolean {
    const sought = this.#sought.find((one) => one.address === address.toString())
    if (sought === undefined) return false
    sought.peerId = peerId
    return this.#parts.connections.isConnected(peerId) || this.#parts.limit.refusal(peerId) !== undefined
  }

  /** The peer may come back with another id, so its address is dialled again soon. */
  disconnected(peerId: string): void {
    for (const sought of this.#sought) {
      // One dial means that the connection has only just opened. Such a peer must not cause a loop of quick dials.
      if (sought.peerId !== peerId || sought.timer === undefined || sought.dials <= 1) continue
      sought.dials = 0
      this.#schedule(sought)
    }
  }

  async #attempt(sought: Sought): Promise<void> {
    const { addresses, connections, logger } = this.#parts
    const { address } = sought
    Object.assign(sought, { timer: undefined, peerId: undefined, dials: sought.dials + 1 })
    const error = await this.#dial(address).catch((reason: unknown) => reason)
    if (!this.#sought.includes(sought)) return
    if (sought.peerId !== undefined && connections.isConnected(sought.peerId)) {
      addresses.learn(sought.peerId, [address])
      sought.failures = 0
    } else if (!isSelf(error)) {
      const failures = ++sought.failures
      const level = failures === TOLD_AFTER ? 'warn' : 'debug'
      logger[level]('Dialling a peer failed', { address, failures, error: String(error) })
    }
    this.#schedule(sought)
  }

  /** The TCP transport passes a name to the system's resolver at each dial. */
  async #dial(address: string): Promise<void> {
    const { admission, connections } = this.#parts
    const signal = AbortSignal.timeout(BOUNDS.dialTimeoutMs)
    const connection = await connections.libp2p?.dial(multiaddr(address), { signal })
    if (connection !== undefined) await admission.ready(connection)
  }

  #schedule(sought: Sought): void {
    clearTimeout(sought.timer)
    const isSettled = sought.failures === 0 && sought.dials > BOUNDS.earlyDials
    const delayMs = isSettled ? this.#parts.config.discoveryIntervalMs : redialDelayMs(sought.dials, Math.random())
    sought.timer = setTimeout(() => void this.#attempt(sought), delayMs)
  }
}

/** libp2p ends a dial with this error when the encryption shows its own peer id. */
const isSelf = (error: unknown): boolean => error instanceof Error && error.name === 'InvalidPeerIdError'

import { backoffMs, withJitter } from '@dbcluster/base/portable'
import type { Logger } from '@dbcluster/protocol'
import { BOUNDS } from '../bounds.js'
import type { Connections } from './connections.js'

/** After every third failed dial, the peer is looked up in the routing table. */
const LOOKUP_EVERY = 3
/** The number of failed dials after which one warning is logged. Earlier failures are normal, because the peer may still be starting. */
export const TOLD_AFTER = 5

interface Wanted {
  failures: number
  connectedMs: number | undefined
  timer: NodeJS.Timeout | undefined
  dialling: boolean
}

/** The parts of the host that {@link Redialer} uses. */
export interface RedialerParts {
  readonly logger: Logger
  readonly connections: Connections
}

/** Keeps a connection to each peer that was passed to `want`. This is needed because libp2p itself never dials a peer a second time. */
export class Redialer {
  readonly #parts: RedialerParts
  readonly #wanted = new Map<string, Wanted>()
  #running = false

  constructor(parts: RedialerParts) {
    this.#parts = parts
  }

  start(): void {
    this.#running = true
    for (const peerId of this.#wanted.keys()) this.#attempt(peerId)
  }

  stop(): void {
    this.#running = false
    for (const wanted of this.#wanted.values()) clearTimeout(wanted.timer)
  }

  isWanted(peerId: string): boolean {
    return this.#wanted.has(peerId)
  }

  /** Keeps a connection to this peer. Calling it again for a disconnected peer skips the backoff, because the peer may have new addresses. */
  want(peerId: string): void {
    const fresh = { failures: 0, connectedMs: undefined, timer: undefined, dialling: false }
    this.#wanted.set(peerId, Object.assign(this.#wanted.get(peerId) ?? fresh, { failures: 0 }))
    this.#attempt(peerId)
  }

  unwant(peerId: string): void {
    clearTimeout(this.#wanted.get(peerId)?.timer)
    this.#wanted.delete(peerId)
  }

  connected(peerId: string): void {
    const wanted = this.#wanted.get(peerId)
    if (wanted === undefined) return
    clearTimeout(wanted.timer)
    wanted.connectedMs = performance.now()
  }

  disconnected(peerId: string): void {
    const wanted = this.#wanted.get(peerId)
    if (wanted === undefined) return
    const lived = performance.now() - (wanted.connectedMs ?? Number.POSITIVE_INFINITY)
    wanted.failures = lived < BOUNDS.stableConnectionMs ? wanted.failures + 1 : 0
    wanted.connectedMs = undefined
    this.#schedule(peerId, wanted)
  }

  #schedule(peerId: string, wanted: Wanted): void {
    clearTimeout(wanted.timer)
    if (!this.#running || this.#wanted.get(peerId) !== wanted) return
    wanted.timer = setTimeout(() => this.#attempt(peerId), redialDelayMs(wanted.failures, Math.random()))
  }

  #attempt(peerId: string): void {
    const wanted = this.#wanted.get(peerId)
    const { connections } = this.#parts
    if (wanted === undefined || !this.#running || wanted.dialling || connections.isConnected(peerId)) return
    clearTimeout(wanted.timer)
    wanted.dialling = true
    // Alternate between two timeout modes. libp2p dials a peer's addresses one after another, and a dial can hang.
    // `each` gives every address its own timeout, so that an outdated address cannot use up the time of the later ones.
    // `shared` has one timeout for all addresses, so that the first address is retried sooner. That helps when the peer is only restarting.
    connections
      .connect(peerId, wanted.failures % 2 === 1 ? 'each' : 'shared')
      .catch((error: unknown) => this.#failed(peerId, wanted, error))
      .finally(() => {
        wanted.dialling = false
        if (!connections.isConnected(peerId)) this.#schedule(peerId, wanted)
      })
  }

  async #failed(peer: string, wanted: Wanted, error: unknown): Promise<void> {
    const { logger, connections } = this.#parts
    const failures = ++wanted.failures
    const level = failures === TOLD_AFTER ? 'warn' : 'debug'
    logger[level]('Dialling a peer failed', { peer, failures, error: String(error) })
    if (failures % LOOKUP_EVERY !== 0) return
    await connections.lookUp(peer).catch((reason: unknown) => {
      logger.debug('Looking a peer up failed', { peer, error: String(reason) })
    })
  }
}

/**
 * The delay before the next dial. It doubles with each failure, up to a limit. Jitter reduces it by up to half, so that the
 * members of a restarted network do not all dial at once.
 * @param random a random number that is at least 0 and less than 1
 */
export const redialDelayMs = (failures: number, random: number): number => {
  const full = backoffMs(failures, { firstMs: BOUNDS.redialMinMs, maxMs: BOUNDS.redialMaxMs })
  return Math.round(withJitter(full, random))
}

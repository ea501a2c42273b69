import { backoffMs } from '@dbcluster/base/portable'
import type { Logger } from '@dbcluster/protocol'
import { BOUNDS } from '../bounds.js'
import type { NetworkCounts } from '../network.js'
import { PeerMap } from './peer-map.js'

/** What peers do wrong, and how much of what is forgiven each one uses up. */
const WEIGHTS = { framingViolations: 2, admissionsRefused: 4, streamsRefused: 1, gossipRejected: 1 } as const

/** A mistyped key is worth a line, a flood of peers without one isn't worth many. */
const WARN_EVERY_MS = 10_000

/** The parts of the host that {@link Violations} uses. */
export interface ViolationsParts {
  readonly logger: Logger
  readonly counts: NetworkCounts
  readonly connections: { abort(peerId: string, error: Error): void }
}

/** Counts protocol violations per peer. A few are forgiven and forgotten; more ban the peer for a while, longer each time. */
export class Violations {
  readonly #parts: ViolationsParts
  readonly #nowMs: () => number
  readonly #peers = new PeerMap(() => ({
    strikes: 0,
    lastMs: Number.NEGATIVE_INFINITY,
    bans: 0,
    bannedUntilMs: 0,
  }))
  #warnedMs = Number.NEGATIVE_INFINITY

  /** `nowMs` is a clock that never jumps. */
  constructor(parts: ViolationsParts, nowMs = () => performance.now()) {
    this.#parts = parts
    this.#nowMs = nowMs
  }

  /** Counts one; the peer may be disconnected by it. */
  add(peer: string, violation: keyof typeof WEIGHTS, reason: string): void {
    const { logger, counts, connections } = this.#parts
    const nowMs = this.#nowMs()
    counts[violation]++
    if (violation === 'admissionsRefused' && nowMs - this.#warnedMs > WARN_EVERY_MS) {
      this.#warnedMs = nowMs
      logger.warn('A peer could not prove that it holds the cluster key', { peer, reason })
    } else {
      logger.debug('A peer violated the protocol', { peer, violation, reason })
    }
    const record = this.#peers.of(peer)
    if (record.bannedUntilMs > nowMs) return
    if (nowMs - record.lastMs > BOUNDS.strikeMemoryMs) record.strikes = 0
    record.strikes += WEIGHTS[violation]
    record.lastMs = nowMs
    if (record.strikes < BOUNDS.strikes) return
    const ms = backoffMs(record.bans, { firstMs: BOUNDS.banMinMs, maxMs: BOUNDS.banMaxMs })
    record.strikes = 0
    record.bans++
    record.bannedUntilMs = nowMs + ms
    counts.peersBanned++
    logger.warn('Banned a peer for a while after repeated protocol violations', { peer, ms })
    connections.abort(peer, new Error(`more than ${BOUNDS.strikes} protocol violations`))
  }

  /** Milliseconds until the peer may come back; 0 when it may. */
  bannedForMs(peerId: string): number {
    return Math.max(0, (this.#peers.get(peerId)?.bannedUntilMs ?? 0) - this.#nowMs())
  }
}

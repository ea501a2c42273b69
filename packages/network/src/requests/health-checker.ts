import type { Admission } from '../admission/admission.js'
import { BOUNDS } from '../bounds.js'
import type { NetworkConfig } from '../config.js'
import type { Connections } from '../connections/connections.js'
import type { Redialer } from '../connections/redialer.js'
import type { SilenceWatcher } from '../connections/silence-watcher.js'
import type { Listeners } from '../listeners.js'
import type { PeerHealth } from '../network.js'
import {
  checkTimeoutMs,
  type HealthEvent,
  judgeUnanswered,
  nextHealth,
  RecentDelay,
  UNKNOWN_HEALTH,
} from '../peers/health.js'
import { PeerMap } from '../peers/peer-map.js'
import type { Protocols } from './protocols.js'
import type { Requests } from './requests.js'

/** The libp2p protocol for health checks. Every node answers it, whether the check comes from another node or from an application. */
const HEALTH_PROTOCOL = '/dbcluster/health/1'
const NOTHING = new Uint8Array(0)

interface Checked {
  health: PeerHealth
  lastHeardMs: number
  isChecking: boolean
  readonly delay: RecentDelay
  /** The start time of the oldest unanswered health check on the current connection. */
  owesSinceMs: number | undefined
}

/** The parts of the host that {@link HealthChecker} uses. */
export interface HealthCheckerParts {
  readonly config: NetworkConfig
  readonly self: string
  readonly admission: Admission
  readonly connections: Connections
  readonly protocols: Protocols
  readonly redialer: Redialer
  readonly requests: Requests
  readonly silence: SilenceWatcher
  readonly healthChanged: Listeners<[peerId: string, health: PeerHealth]>
}

/** Checks the health of peers at a fixed interval. A node checks all members, and a client checks the peers that it wants to stay connected to. */
export class HealthChecker {
  readonly #parts: HealthCheckerParts
  readonly #peers: PeerMap<Checked>
  /** How late this process's timers have fired recently. Health check timeouts grow with this delay, so that a local stall is not blamed on a peer. */
  readonly #ownDelay = new RecentDelay()
  #timer: NodeJS.Timeout | undefined

  constructor(parts: HealthCheckerParts) {
    this.#parts = parts
    this.#peers = new PeerMap<Checked>(
      () => ({
        health: { ...UNKNOWN_HEALTH, lastSeenAt: undefined },
        lastHeardMs: Number.NEGATIVE_INFINITY,
        isChecking: false,
        delay: new RecentDelay(),
        owesSinceMs: undefined,
      }),
      (peerId) => parts.redialer.isWanted(peerId),
    )
    if (parts.config.mode === 'client') return
    const { healthNotes } = parts.config
    const isMember = (peerId: string): boolean =>
      parts.connections.of(peerId).some((connection) => parts.admission.isProven(connection))
    const noteFor = (peerId: string): Uint8Array => (healthNotes && isMember(peerId) ? healthNotes.own() : NOTHING)
    parts.protocols.handle(HEALTH_PROTOCOL, async ({ from }) => noteFor(from), { audience: 'everyone' })
    healthNotes?.onStale(() => {
      for (const peerId of [...this.#peers.keys()]) if (parts.connections.isConnected(peerId)) void this.#check(peerId)
    })
  }

  start(): void {
    const { healthCheckIntervalMs } = this.#parts.config
    let lastMs = performance.now()
    this.#timer ??= setInterval(() => {
      const nowMs = performance.now()
      this.#ownDelay.add(nowMs - lastMs - healthCheckIntervalMs, nowMs)
      lastMs = nowMs
      for (const peerId of [...this.#peers.keys()]) void this.#check(peerId)
    }, healthCheckIntervalMs)
  }

  stop(): void {
    clearInterval(this.#timer)
    this.#timer = undefined
  }

  of(peerId: string): PeerHealth {
    if (peerId === this.#parts.self) return { state: 'healthy', missed: 0, lastSeenAt: new Date() }
    const health = this.#peers.get(peerId)?.health ?? { lastSeenAt: undefined, ...UNKNOWN_HEALTH }
    return this.#parts.silence.isSilent(peerId) ? { silent: true, ...health } : health
  }

  /** Sends an empty request to test whether a peer is up. A node answers it immediately, whichever release it runs. */
  probe(peerId: string, timeoutMs: number = BOUNDS.healthCheckTimeoutMs): Promise<Uint8Array> {
    return this.#parts.requests.request(peerId, HEALTH_PROTOCOL, NOTHING, { timeoutMs })
  }

  /** Adds a peer to the periodic health checks. A connected peer gets its first check at once. */
  track(peerId: string): void {
    this.#peers.of(peerId)
    if (this.#timer !== undefined && this.#parts.connections.isConnected(peerId)) void this.#check(peerId)
  }

  untrack(peerId: string): void {
    this.#peers.delete(peerId)
  }

  /** Records that a frame has arrived from the peer. Any frame shows that the peer is up. */
  heard(peerId: string): void {
    const checked = this.#peers.get(peerId)
    if (checked === undefined) return
    checked.lastHeardMs = performance.now()
    if (checked.owesSinceMs === undefined) return
    checked.delay.add(checked.lastHeardMs - checked.owesSinceMs, checked.lastHeardMs)
    checked.owesSinceMs = undefined
  }

  connected(peerId: string): void {
    if (this.#parts.config.mode === 'node' || this.#peers.has(peerId)) this.track(peerId)
  }

  disconnected(peerId: string): void {
    const checked = this.#peers.get(peerId)
    if (checked !== undefined) checked.owesSinceMs = undefined
    this.#apply(peerId, 'disconnected')
  }

  async #check(peerId: string): Promise<void> {
    const { connections, config } = this.#parts
    const checked = this.#peers.get(peerId)
    if (checked === undefined || checked.isChecking) return
    if (!connections.isConnected(peerId)) return this.#apply(peerId, 'missed')
    checked.isChecking = true
    const startedMs = performance.now()
    checked.owesSinceMs ??= startedMs
    const delayMs = Math.max(checked.delay.at(startedMs), this.#ownDelay.at(startedMs))
    const timeoutMs = checkTimeoutMs(config.healthCheckIntervalMs, delayMs)
    const takeNote = (note: Uint8Array): void => {
      if (note.length > 0) config.healthNotes?.onNote(peerId, note, performance.now() - startedMs)
    }
    const event = await this.probe(peerId, timeoutMs)
      .then(takeNote)
      .then(
        () => 'answered' as const,
        () => {
          const heardMeanwhile = checked.lastHeardMs > startedMs
          return judgeUnanswered({ timeoutMs, tookMs: performance.now() - startedMs, heardMeanwhile })
        },
      )
    checked.isChecking = false
    if (event !== undefined && this.#timer !== undefined) this.#apply(peerId, event)
  }

  #apply(peerId: string, event: HealthEvent): void {
    const { connections, healthChanged } = this.#parts
    const checked = this.#peers.get(peerId)
    if (checked === undefined) return
    const { state, lastSeenAt } = checked.health
    checked.health = {
      ...nextHealth(checked.health, event),
      lastSeenAt: event === 'answered' ? new Date() : lastSeenAt,
    }
    if (checked.health.state === state) return
    healthChanged.emit(peerId, checked.health)
    // Close the connection to an unhealthy peer, because a dead connection would prevent a new dial.
    if (checked.health.state === 'unhealthy') connections.abort(peerId, new Error('health checks were not answered'))
  }
}

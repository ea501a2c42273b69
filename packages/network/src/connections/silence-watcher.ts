import type { Logger } from '@dbcluster/protocol'
import type { NetworkConfig } from '../config.js'
import { Listeners } from '../listeners.js'
import type { Connections } from './connections.js'

/**
 * A peer counts as silent after this many timer ticks without data. One tick normally takes `silenceMs / SILENT_TICKS`.
 * Counting ticks instead of time avoids blaming the peer when this process stalls. Even a long stall adds only one tick.
 */
const SILENT_TICKS = 6
/** The number of silent timer ticks before a peer is probed. One tick is too few, because it could come right after the request was sent. */
const PROBE_TICKS = 2

interface Watched {
  /** The `onSilent` callback of each unanswered request. */
  readonly listeners: Listeners<[]>
  /** Ticks since the last bytes from the peer. */
  ticks: number
  /** True if the peer has sent nothing since the last request to it. Such a peer is still watched after the request has timed out. */
  owesResponse: boolean
  isProbing: boolean
}

/** The dependencies of {@link SilenceWatcher}. */
export interface SilenceWatcherParts {
  readonly config: NetworkConfig
  readonly logger: Logger
  readonly connections: Connections
  readonly health: { probe(peerId: string): Promise<unknown> }
}

/** Probes peers whose responses are late, to distinguish a slow request from a peer that sends nothing at all. */
export class SilenceWatcher {
  readonly #parts: SilenceWatcherParts
  /** The watched peers. Each one has yet to answer a pending request, or has sent nothing since the last request to it. */
  readonly #peers = new Map<string, Watched>()
  #timer: NodeJS.Timeout | undefined

  constructor(parts: SilenceWatcherParts) {
    this.#parts = parts
  }

  /** Watches a peer while one request to it is pending. @returns the function to call when the request has ended */
  watch(peerId: string, onSilent: () => void): () => void {
    const { logger, config } = this.#parts
    let watched = this.#peers.get(peerId)
    if (watched === undefined) {
      watched = { listeners: new Listeners(logger), ticks: 0, owesResponse: true, isProbing: false }
      this.#peers.set(peerId, watched)
    }
    watched.owesResponse = true
    this.#timer ??= setInterval(() => this.#tick(), config.silenceMs / SILENT_TICKS).unref()
    return watched.listeners.add(onSilent)
  }

  isSilent(peerId: string): boolean {
    return (this.#peers.get(peerId)?.ticks ?? 0) >= SILENT_TICKS
  }

  /** Records that bytes have arrived from the peer, so it no longer counts as silent. */
  heard(peerId: string): void {
    const watched = this.#peers.get(peerId)
    if (watched === undefined) return
    watched.ticks = 0
    watched.owesResponse = false
  }

  stop(): void {
    clearInterval(this.#timer)
    this.#timer = undefined
    this.#peers.clear()
  }

  #tick(): void {
    const connected = this.#parts.connections.peers()
    for (const [peerId, watched] of [...this.#peers]) {
      // Do not count a disconnected peer as silent. The attempt to connect has its own timeout, and will show whether the peer responds.
      if (!connected.includes(peerId)) this.heard(peerId)
      if (watched.listeners.size === 0 && !watched.owesResponse) {
        this.#peers.delete(peerId)
        continue
      }
      watched.ticks += 1
      if (watched.ticks >= PROBE_TICKS && !watched.isProbing) this.#probe(peerId, watched)
      if (watched.ticks >= SILENT_TICKS) watched.listeners.emit()
    }
    if (this.#peers.size === 0) this.stop()
  }

  #probe(peerId: string, watched: Watched): void {
    const onEnd = (): void => {
      watched.isProbing = false
    }
    watched.isProbing = true
    watched.owesResponse = true
    void this.#parts.health.probe(peerId).then(onEnd, onEnd)
  }
}

import { Cancellation, type CancelSignal } from '@dbcluster/protocol/client'
import { abortControllerOf, pause, startDeadline } from '../deadline.js'

/** A server that does not answer a probe in this time is down. It allows for one lost packet, which TCP repeats after 1 s. */
const PROBE_MS = 1_500
/** A response proves for this long that its server is up. */
const FRESH_MS = 1_000
/** The least time between two probes that no call waits for. */
const RECHECK_MS = 5_000
/** After a change of its node, a URL counts as a load balancer until it has named only one node for this long. */
const STEADY_MS = 60_000

/** One URL of a client, whether it is up, and which node it is. These are only hints for the choice of a URL. */
export class Server {
  readonly url: string
  isDown = false
  /** Whether the last probe got a response. A node without a majority is down, and yet it can serve some requests. */
  isReachable = false
  /** The node at this URL. Undefined before the first response, and for a gateway or a load balancer. */
  peerId: string | undefined
  readonly #fetch: typeof fetch
  readonly #closing: CancelSignal
  /** The header `X-Node` of the last response. */
  #lastNamed: string | undefined
  #changedAtMs = Number.NEGATIVE_INFINITY
  #heardAtMs = Number.NEGATIVE_INFINITY
  #probedAtMs = Number.NEGATIVE_INFINITY
  /** Aborts when the last probe has ended. */
  #probed: CancelSignal = new Cancellation()

  constructor(url: string, send: typeof fetch, closing: CancelSignal) {
    this.url = url
    this.#fetch = send
    this.#closing = closing
  }

  /** Notes that the server has served a request. */
  heard({ headers }: Response): void {
    this.isDown = false
    this.#heardAtMs = performance.now()
    const named = headers.get('x-node') ?? undefined
    if (this.#lastNamed !== undefined && named !== this.#lastNamed) this.#changedAtMs = this.#heardAtMs
    this.#lastNamed = named
    this.peerId = this.#heardAtMs - this.#changedAtMs < STEADY_MS ? undefined : named
  }

  /** Whether the server is up now. Without a fresh response, it waits for a probe or for `signal`. */
  async answers(signal: CancelSignal): Promise<boolean> {
    if (!this.isDown && performance.now() - this.#heardAtMs < FRESH_MS) return true
    this.probe(PROBE_MS)
    // Each caller has its own timer: a worker drops the probe when the request that began it ends.
    const waiting = startDeadline({ timeoutMs: PROBE_MS, signal, closing: this.#probed })
    await pause(PROBE_MS, waiting.signal)
    waiting.release()
    return !this.isDown
  }

  /** Asks in the background whether the server is ready, unless the last probe is younger than `intervalMs`. */
  probe(intervalMs = RECHECK_MS): void {
    const startedAtMs = performance.now()
    if (startedAtMs - this.#probedAtMs < intervalMs) return
    const deadline = startDeadline({ timeoutMs: PROBE_MS, closing: this.#closing })
    this.#probedAtMs = startedAtMs
    this.#probed = deadline.signal
    this.isReachable = false
    deadline.signal.addEventListener('abort', () => {
      deadline.release()
      this.isDown ||= this.#heardAtMs < startedAtMs
    })
    this.#askReady(abortControllerOf(deadline).signal).then(deadline.abort, deadline.abort)
  }

  async #askReady(signal: AbortSignal): Promise<void> {
    const response = await this.#fetch(`${this.url}/readyz?majority`, { signal })
    await response.text()
    this.isReachable = true
    if (response.ok) this.heard(response)
  }
}

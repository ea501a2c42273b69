import { DbClusterError } from '@dbcluster/protocol'

const PROBE_MS = 100
/** A heartbeat and its response wait for several turns of two event loops. With longer turns than this, leases expire on their way. */
const LATE_MS = 250
/** A single stall ends by itself, however long it is. */
const LATE_IN_A_ROW = 8

/**
 * Notices when the node's event loop stays behind. A request then costs many times more: leases expire, so reads go through Raft or wake
 * their database, and each failed attempt is repeated. That work alone would keep the node behind, also after the load has fallen.
 */
export class Lag {
  #isProbing = false
  #lateProbes = 0
  #lateMs = 0

  /** Call it for each new request. @throws DbClusterError `OVERLOADED` until a timer is on time again */
  check(): void {
    if (!this.#isProbing) this.#probe()
    if (this.#lateProbes < LATE_IN_A_ROW) return
    throw new DbClusterError('OVERLOADED', `this node is ${Math.round(this.#lateMs)} ms behind with its work`, {
      hint: 'nothing was applied: send it again in a moment. If this happens often, add processors or nodes',
      details: { retry_after: 1 },
    })
  }

  #probe(): void {
    const dueMs = performance.now() + PROBE_MS
    this.#isProbing = true
    setTimeout(() => {
      this.#lateMs = performance.now() - dueMs
      this.#lateProbes = this.#lateMs >= LATE_MS ? this.#lateProbes + 1 : 0
      this.#isProbing = false
      if (this.#lateProbes > 0) this.#probe()
    }, PROBE_MS).unref()
  }
}

import { NetworkClock } from '@dbcluster/base/portable'
import type { Roster } from '@dbcluster/protocol'
import type { Schedule } from './schedule.js'

/** What the clock of a node reads of that node. */
interface ClockOwner {
  readonly peerId: string
  readonly config: { readonly healthCheckIntervalMs: number }
  readonly core: { readonly roster: Roster | undefined } | undefined
}

/** The wall clock of a machine, and the real {@link NetworkClock} of the node that runs on it. */
export class SimClock {
  /** How far the machine's clock is ahead of the true time. */
  skewMs = 0
  network: NetworkClock
  readonly #node: ClockOwner
  readonly #schedule: Schedule

  constructor(node: ClockOwner, schedule: Schedule) {
    this.#node = node
    this.#schedule = schedule
    this.network = this.#create()
  }

  /** A new process knows no other clock. */
  restart(): void {
    this.network = this.#create()
  }

  /** Takes the reading in a response to a health check. */
  hear(other: SimClock): void {
    this.network.onReading(other.#node.peerId, other.network.reading(), 0)
  }

  #create(): NetworkClock {
    const node = this.#node
    return new NetworkClock({
      self: node.peerId,
      members: () => node.core?.roster?.members.map(({ peerId }) => peerId) ?? [],
      freshMs: 3 * node.config.healthCheckIntervalMs,
      machineMs: () => this.#schedule.nowMs + this.skewMs,
      steadyMs: () => this.#schedule.nowMs,
    })
  }
}

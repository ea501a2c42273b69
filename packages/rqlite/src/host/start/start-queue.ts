import { availableParallelism } from 'node:os'

/** The floor for the default limit on concurrent starts. Even on one processor, one replica can compute while another waits for the disk. */
const LEAST_AT_ONCE = 2

/** A request to start a replica. */
export interface StartTicket {
  readonly name: string
  /** True if the other replicas are a majority without this one. Such a start lets others go first. */
  readonly isSpare: boolean
}

interface Waiting {
  readonly name: string
  readonly app: string
  readonly arrivedMs: number
  readonly go: () => void
}

/** The options of a {@link StartQueue}. */
export interface StartQueueInit {
  /** How many starts run at once. @default the number of processors, and at least two */
  readonly limit?: number | undefined
  readonly nowMs?: () => number
}

/** The queue rounds arrival times down to a multiple of this, so that starts requested at nearly the same time count as simultaneous. */
const TOGETHER_MS = 500
/** A spare start counts as if it had arrived this much later. */
const SPARE_MS = 5_000

/** Limits how many replicas start at once, because starts are CPU-heavy. Apps take turns, so a busy app delays another by only one start. */
export class StartQueue {
  readonly #limit: number
  readonly #nowMs: () => number
  /** The queued starts. The set needs no size limit, because each local replica has at most one start at a time. */
  readonly #waiting = new Set<Waiting>()
  /** The apps that have started a replica since the queue was last empty, least recent first. This order lets the apps take turns. */
  #served: readonly string[] = []
  #going = 0

  constructor({ limit, nowMs }: StartQueueInit = {}) {
    this.#limit = limit ?? Math.max(LEAST_AT_ONCE, availableParallelism())
    this.#nowMs = nowMs ?? (() => performance.now())
  }

  /** Waits for a free slot. Returns an idempotent function that frees the slot, or undefined if `signal` aborted the wait. */
  async enter({ name, isSpare }: StartTicket, signal: AbortSignal): Promise<(() => void) | undefined> {
    if (signal.aborted) return undefined
    return new Promise((resolve) => {
      const onAbort = (): void => {
        this.#waiting.delete(waiting)
        resolve(undefined)
      }
      const go = (): void => {
        signal.removeEventListener('abort', onAbort)
        resolve(this.#leaver())
      }
      const [app = name] = name.split('_')
      const waiting: Waiting = { name, app, arrivedMs: this.#nowMs() + (isSpare ? SPARE_MS : 0), go }
      signal.addEventListener('abort', onAbort, { once: true })
      this.#waiting.add(waiting)
      this.#admit()
    })
  }

  #leaver(): () => void {
    let over = false
    return () => {
      if (over) return
      over = true
      this.#going -= 1
      this.#admit()
    }
  }

  #admit(): void {
    while (this.#going < this.#limit) {
      const [first, ...others] = this.#waiting
      if (first === undefined) return
      const next = others.reduce((best, other) => (this.#isBefore(other, best) ? other : best), first)
      this.#waiting.delete(next)
      this.#served = this.#waiting.size === 0 ? [] : [...this.#served.filter((app) => app !== next.app), next.app]
      this.#going += 1
      next.go()
    }
  }

  #isBefore(a: Waiting, b: Waiting): boolean {
    // A database needs a majority of its replicas running, so all nodes should start databases in about the same order.
    // Within an app, sorting by rounded arrival time and then by name achieves that without messages.
    const apart =
      this.#served.indexOf(a.app) - this.#served.indexOf(b.app) ||
      Math.floor(a.arrivedMs / TOGETHER_MS) - Math.floor(b.arrivedMs / TOGETHER_MS)
    return apart === 0 ? a.name < b.name : apart < 0
  }
}

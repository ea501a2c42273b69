import { type Deadline, type Holder, hasShare, usedUp } from '@dbcluster/base'
import { DbClusterError } from '@dbcluster/protocol'

/** How many tasks may run at once on a node: in total, and per app. Each database may use only a share of its app's slots (see `hasShare`). */
export interface SlotLimits {
  readonly perNode: number
  readonly perApp: number
  /** The tasks, for an error message. */
  readonly what: string
}

/** The requests of one holder that wait, the oldest first. */
interface Line {
  readonly holder: Holder
  readonly waiting: Set<() => void>
}

/**
 * Divides slots among apps. The holders that wait take turns, so no holder waits behind the burst of another.
 * The node's limit on requests in progress bounds the queue.
 */
export class SharedSlots {
  readonly #limits: SlotLimits
  readonly #holders: () => readonly Holder[]
  /** In the order of their next turns. */
  readonly #lines = new Map<string, Line>()

  /** @param holders returns the holder of each slot that is in use */
  constructor(limits: SlotLimits, holders: () => readonly Holder[]) {
    this.#limits = limits
    this.#holders = holders
  }

  /** @throws DbClusterError `CONCURRENCY_LIMITED` unless the holder may take a slot now */
  check(holder: Holder): void {
    const usage = this.#usageOf(holder)
    if (hasShare(holder, usage)) return
    const { perNode, what } = this.#limits
    const { of, held } = usedUp(holder, usage)
    const whose =
      usage.free > 0 ? `${held} ${what} of ${of === 'app' ? holder.app : 'this database'}` : `${perNode} ${what}`
    throw new DbClusterError('CONCURRENCY_LIMITED', `this node has ${whose} in progress, which is its limit`, {
      hint: 'wait until one of them has ended; `dbcluster jobs` lists them',
      details: { retry_after: 1 },
    })
  }

  /**
   * Calls `start` as soon as the holder may take a slot. `start` must take it before its first `await`.
   * @throws DbClusterError `TIMEOUT` or `CANCELLED` if the deadline expires first. `start` is then never called
   */
  inTurn<T>(holder: Holder, deadline: Deadline, start: () => Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      deadline.check()
      const key = `${holder.app} ${holder.part ?? ''}`
      const line = this.#lines.get(key) ?? { holder, waiting: new Set() }
      const run = async (): Promise<T> => start()
      const begin = (): void => {
        stopListening()
        resolve(run())
      }
      const stopListening = deadline.onOver((error) => {
        line.waiting.delete(begin)
        reject(error)
      })
      line.waiting.add(begin)
      this.#lines.set(key, line)
      this.admitWaiting()
    })
  }

  /** Call it when a slot has become free. */
  admitWaiting(): void {
    // A line that gets a slot moves to the end of the map, where this loop meets it again.
    for (const [key, line] of this.#lines) {
      const [begin] = line.waiting
      if (begin !== undefined && !hasShare(line.holder, this.#usageOf(line.holder))) continue
      this.#lines.delete(key)
      if (begin === undefined) continue
      line.waiting.delete(begin)
      this.#lines.set(key, line)
      begin()
    }
  }

  #usageOf(holder: Holder): Parameters<typeof hasShare>[1] {
    const { perNode: size, perApp } = this.#limits
    const all = this.#holders()
    const own = all.filter(({ app }) => app === holder.app)
    const ofPart = own.filter(({ part }) => part !== undefined && part === holder.part).length
    return { size, perApp, free: size - all.length, ofApp: own.length, ofPart }
  }
}

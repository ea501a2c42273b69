import type { Principal } from '@dbcluster/protocol'

/** How many requests may run at once while several callers compete. This many are enough to keep rqlited busy. */
export const SLOTS = 16
/** The longest time that a request occupies a slot. A slower request keeps running without a slot, so that it does not block other requests. */
const BUSY_MS = 500
/** A caller counts as active for this long after its last request. */
const PRESENT_MS = 1_000

/** The slot of a running request. */
interface Slot {
  readonly caller: string
  readonly sinceMs: number
}

/**
 * Starts the requests of different callers in turns, so that a caller with hundreds of requests cannot starve the others.
 * At worst, a new caller waits for the running requests and for one more request from each other caller. A sole caller never waits.
 * The queues have no size limit, because the node already limits how many requests it admits.
 */
export class FairScheduler {
  readonly #nowMs: () => number
  /** The occupied slots, oldest first. A slot is freed when its request ends, or after {@link BUSY_MS}. */
  readonly #busy = new Set<Slot>()
  /** The queue of waiting requests for each caller. The first caller in the map gets the next free slot. */
  readonly #waiting = new Map<string, Set<() => void>>()
  /** The latest request of each of the two most recent callers. `#notice` uses them to tell whether more than one caller is active. */
  #last: Slot | undefined
  #lastOther: Slot | undefined
  #timer: NodeJS.Timeout | undefined

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs
  }

  /**
   * Waits for a slot.
   * @returns a function that frees the slot
   * @throws the signal's reason if the wait is aborted. `request.signal` is read only if the request must wait
   */
  async take(caller: string, request: { readonly signal: AbortSignal }): Promise<() => void> {
    const isAlone = this.#notice(caller)
    this.#forgetSlow()
    const slot = isAlone || this.#mayStart(caller) ? this.#begin(caller) : await this.#wait(caller, request.signal)
    return () => {
      this.#busy.delete(slot)
      this.#startNext()
    }
  }

  /** Records that `caller` has sent a request. @returns true if it is the only active caller */
  #notice(caller: string): boolean {
    const nowMs = this.#nowMs()
    if (this.#last !== undefined && this.#last.caller !== caller) this.#lastOther = this.#last
    this.#last = { caller, sinceMs: nowMs }
    return this.#lastOther === undefined || nowMs - this.#lastOther.sinceMs > PRESENT_MS
  }

  #mayStart(caller: string): boolean {
    if (this.#waiting.has(caller)) return false
    if (this.#busy.size < SLOTS && this.#waiting.size === 0) return true
    // Let a caller below its equal share start even without a free slot. Otherwise an earlier caller that took all slots would block it.
    const busy = Array.from(this.#busy, (slot) => slot.caller)
    const callers = new Set([...busy, ...this.#waiting.keys(), caller]).size
    return busy.filter((other) => other === caller).length < Math.floor(SLOTS / callers)
  }

  #wait(caller: string, signal: AbortSignal): Promise<Slot> {
    signal.throwIfAborted()
    return new Promise((resolve, reject) => {
      const queue = this.#waiting.get(caller) ?? new Set()
      const go = (): void => {
        signal.removeEventListener('abort', onAbort)
        resolve(this.#begin(caller))
      }
      const onAbort = (): void => {
        queue.delete(go)
        if (queue.size === 0) this.#waiting.delete(caller)
        reject(signal.reason as Error)
      }
      queue.add(go)
      this.#waiting.set(caller, queue)
      signal.addEventListener('abort', onAbort, { once: true })
      this.#watch()
    })
  }

  #begin(caller: string): Slot {
    const slot = { caller, sinceMs: this.#nowMs() }
    this.#busy.add(slot)
    return slot
  }

  #forgetSlow(): void {
    const before = this.#nowMs() - BUSY_MS
    for (const slot of this.#busy) {
      if (slot.sinceMs > before) return
      this.#busy.delete(slot)
    }
  }

  /** Gives the free slots to the waiting callers, round robin. */
  #startNext(): void {
    for (const [caller, queue] of this.#waiting) {
      if (this.#busy.size >= SLOTS) break
      const [go] = queue
      this.#waiting.delete(caller)
      if (go === undefined) continue
      queue.delete(go)
      if (queue.size > 0) this.#waiting.set(caller, queue)
      go()
    }
    this.#watch()
  }

  /** Sets a timer that frees the slots of slow requests, so that waiting requests start even if no running request ends. */
  #watch(): void {
    const [oldest] = this.#busy
    if (this.#timer !== undefined || this.#waiting.size === 0) return
    const inMs = oldest === undefined ? 0 : oldest.sinceMs + BUSY_MS - this.#nowMs()
    this.#timer = setTimeout(
      () => {
        this.#timer = undefined
        this.#forgetSlow()
        this.#startNext()
      },
      Math.max(1, inMs),
    )
    // The timer need not keep the process alive, because the connections of the waiting requests do so.
    this.#timer.unref()
  }
}

/** Identifies a caller for scheduling. Each API key is one caller, and all tokens with the same subject are one caller. */
export const callerOf = ({ app, subject }: Principal): string => `${app}/${subject}`

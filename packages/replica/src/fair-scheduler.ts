import type { Principal } from '@dbcluster/protocol'

/** How many requests run at once when several callers compete. Each request takes one slot. The number is large enough to keep rqlited busy. */
export const SLOTS = 16
/** After this time, a request frees its slot but keeps running. So a slow read or a wait for a quorum does not block other requests. */
const BUSY_MS = 500
/** A caller counts as active for this long after its last request. */
const PRESENT_MS = 1_000

/** The slot of a running request. */
interface Slot {
  readonly caller: string
  readonly sinceMs: number
}

/**
 * Shares this node's replicas among callers, round robin, so that a caller with hundreds of requests cannot starve the others.
 * A new caller waits only for the running requests, and for one request of each other caller.
 * While only one caller is active, its requests never wait. The queues need no limit, because the node limits the requests that it admits.
 */
export class FairScheduler {
  readonly #nowMs: () => number
  /** Slots that are younger than {@link BUSY_MS}, oldest first. */
  readonly #busy = new Set<Slot>()
  /** The queue of waiting requests for each caller. The first caller in the map gets the next free slot. */
  readonly #waiting = new Map<string, Set<() => void>>()
  /** `#last` is the latest request. `#lastOther` is the latest request of any other caller. Together they show whether a caller is alone. */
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

  /** Records a request. @returns whether no other caller is active */
  #notice(caller: string): boolean {
    const nowMs = this.#nowMs()
    if (this.#last !== undefined && this.#last.caller !== caller) this.#lastOther = this.#last
    this.#last = { caller, sinceMs: nowMs }
    return this.#lastOther === undefined || nowMs - this.#lastOther.sinceMs > PRESENT_MS
  }

  #mayStart(caller: string): boolean {
    if (this.#waiting.has(caller)) return false
    if (this.#busy.size < SLOTS && this.#waiting.size === 0) return true
    // A caller below its fair share starts at once, even if no slot is free. Another caller may have taken all slots while it had no competition.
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

import type { Principal } from '@dbcluster/protocol'

/** Requests that run at once while several callers are active. This keeps rqlited busy. */
export const SLOTS = 16
/** A request gives up its slot after this time. It may be a slow read, or wait for a majority. */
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
 * A caller that is alone never waits. Admission limits the number of waiting requests.
 */
export class FairScheduler {
  readonly #nowMs: () => number
  /** Slots that are younger than {@link BUSY_MS}, oldest first. */
  readonly #busy = new Set<Slot>()
  /** The waiting requests of each caller. The first caller is next. */
  readonly #waiting = new Map<string, Set<() => void>>()
  /** The last two callers. */
  #last: Slot | undefined
  #lastOther: Slot | undefined
  #timer: NodeJS.Timeout | undefined

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs
  }

  /**
   * Waits for a slot.
   * @returns a function that frees it
   * @throws the reason of the signal. It is read only if the request must wait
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
    // A caller below its share runs at once, even if others filled all slots while they were alone.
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

  /** Gives free slots to waiting callers, one to each. */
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

  /** Frees the slots of slow requests, even if no request ends. */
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
    // The connections of the requests keep the process alive.
    this.#timer.unref()
  }
}

/** What counts as one caller: a key, or the holders of tokens for one subject. */
export const callerOf = ({ app, subject }: Principal): string => `${app}/${subject}`

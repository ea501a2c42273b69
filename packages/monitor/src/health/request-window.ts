/** Error codes that are dbcluster's fault, and not the application's. */
export const OWN_FAULTS: ReadonlySet<string> = new Set([
  'DATABASE_UNAVAILABLE',
  'DATABASE_WAKING',
  'INTERNAL',
  'NO_LEADER',
  'OUTCOME_UNKNOWN',
  'OVERLOADED',
  'TIMEOUT',
])

/** The share of failed requests is taken over this time. */
export const REQUEST_WINDOW_MS = 300_000
const SLOT_MS = 10_000
const RECENT_MS = 60_000

/** Requests that clients sent to one node within {@link REQUEST_WINDOW_MS}. */
export interface RequestCounts {
  readonly total: number
  readonly failed: number
  /** Whether one failed in the last minute. */
  readonly stillFails: boolean
}

/** Counts the requests of the last minutes, in slots of 10 s. */
export class RequestWindow {
  readonly #slots: { readonly fromMs: number; total: number; failed: number }[] = []

  /** @param code `ok`, or the code of the error */
  add(code: string, count: number, nowMs: number): void {
    let slot = this.#slots.at(-1)
    if (slot === undefined || nowMs >= slot.fromMs + SLOT_MS) {
      slot = { fromMs: nowMs, total: 0, failed: 0 }
      if (this.#slots.push(slot) > REQUEST_WINDOW_MS / SLOT_MS) this.#slots.shift()
    }
    slot.total += count
    if (OWN_FAULTS.has(code)) slot.failed += count
  }

  counts(nowMs: number): RequestCounts {
    const slots = this.#slots.filter(({ fromMs }) => nowMs - fromMs < REQUEST_WINDOW_MS)
    return {
      total: slots.reduce((sum, { total }) => sum + total, 0),
      failed: slots.reduce((sum, { failed }) => sum + failed, 0),
      stillFails: slots.some(({ fromMs, failed }) => failed > 0 && nowMs - fromMs < RECENT_MS),
    }
  }
}

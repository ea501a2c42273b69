import { BOUNDS } from '../bounds.js'

export type HealthState = 'healthy' | 'suspect' | 'unhealthy'

/** What is concluded about one peer. */
export interface HealthRecord {
  readonly state: HealthState
  /** Checks missed in a row. */
  readonly missed: number
}

/** `answered`: a check came back; `missed`: it didn't in time, or there is no connection; `disconnected`: the last connection closed. */
export type HealthEvent = 'answered' | 'missed' | 'disconnected'

/** Nothing is known yet: no reason to rely on the peer, none to replace it. */
export const UNKNOWN_HEALTH: HealthRecord = { state: 'suspect', missed: 0 }

/** What one event makes of a record. Pure. A closed connection is a hint; only missed checks make a peer unhealthy. */
export const nextHealth = (record: HealthRecord, event: HealthEvent): HealthRecord => {
  switch (event) {
    case 'answered':
      return { state: 'healthy', missed: 0 }
    case 'disconnected':
      return record.state === 'healthy' ? { state: 'suspect', missed: record.missed } : record
    case 'missed': {
      const missed = record.missed + 1
      return { state: missed >= BOUNDS.missedHealthChecks ? 'unhealthy' : 'suspect', missed }
    }
  }
}

/** A check may take this many times as long as the longest recent delay. */
const DELAY_FACTOR = 4
const DELAY_HALF_LIFE_MS = 15_000

/** The longest recent delay of a peer, or of this process. It fades with time. */
export class RecentDelay {
  #delayMs = 0
  #atMs = 0

  at(nowMs: number): number {
    return this.#delayMs / 2 ** ((nowMs - this.#atMs) / DELAY_HALF_LIFE_MS)
  }

  add(delayMs: number, nowMs: number): void {
    // A partition or a long pause says no more about the load than this.
    this.#delayMs = Math.max(this.at(nowMs), Math.min(delayMs, BOUNDS.healthCheckTimeoutMs / 2))
    this.#atMs = nowMs
  }
}

/** How long a check may take: the time to the next one, or longer after delays, so that overload does not look like death. */
export const checkTimeoutMs = (intervalMs: number, recentDelayMs = 0): number =>
  Math.min(Math.max(intervalMs, Math.ceil(DELAY_FACTOR * recentDelayMs)), BOUNDS.healthCheckTimeoutMs)

/**
 * What a check that wasn't answered within its time means. Nothing, when this process itself stood still (a paused
 * machine, a blocked event loop): the answer may lie unread. An answer, when other frames came from the peer meanwhile.
 */
export const judgeUnanswered = (check: {
  readonly timeoutMs: number
  readonly tookMs: number
  readonly heardMeanwhile: boolean
}): HealthEvent | undefined => {
  if (check.heardMeanwhile) return 'answered'
  const stoodStill = check.tookMs > check.timeoutMs + Math.max(500, check.timeoutMs / 2)
  return stoodStill ? undefined : 'missed'
}

import { DbClusterError } from '@dbcluster/protocol'

/** The maximum number of operations that may wait for one database. Further operations are refused. */
const MAX_HELD = 1_000
/** How long an operation may wait for its database to wake, after the wait for its turn. A wake usually takes half a second. */
const HELD_LIMIT_MS = 20_000
/** An operation that waits for a turn gives up so long before its own limit. A write that began later might end with an unknown outcome. */
const RESERVE_MS = 5_000
/** The share of an operation's time that the expected wait for its turn may take. The wait may turn out longer, and the wake follows. */
const QUEUE_SHARE = 0.5

const SEND_AGAIN = 'nothing was applied: send it again in a moment'

/** How long an operation can wait. It is refused at once if too many databases wait to wake for that. */
export interface Patience {
  readonly leftMs: number
  /** A read that may get the sleeping file does not depend on the queue. @default false */
  readonly mayReadFile?: boolean
}

/** An operation that arrives at a closed gate. */
export interface Arrival {
  /** Operations that wait there already. */
  readonly held: number
  /** How long its database is expected to wait for a turn to wake. */
  readonly turnWaitMs: number
  /** The time that the operation has left. */
  readonly leftMs: number
}

/** The error for an operation that may not wait at the gate; undefined if it may. */
export const refusalOf = (name: string, { held, turnWaitMs, leftMs }: Arrival): DbClusterError | undefined => {
  if (held >= MAX_HELD)
    return new DbClusterError(
      'DATABASE_WAKING',
      `${name} is waking, and ${MAX_HELD} requests wait for it here already`,
      {
        hint: SEND_AGAIN,
        details: { retry_after: 1 },
      },
    )
  const excessMs = turnWaitMs - QUEUE_SHARE * leftMs
  if (excessMs <= 0) return undefined
  const message = `${name} sleeps, and would wait about ${Math.round(turnWaitMs)} ms for its turn to wake: too many databases are waking`
  return new DbClusterError('DATABASE_WAKING', message, {
    hint: `${SEND_AGAIN}. If this happens often, raise database.hibernation_timeout or add nodes`,
    details: { retry_after: Math.max(2, Math.ceil(excessMs / 1_000)), queue_ms: Math.round(turnWaitMs) },
  })
}

/**
 * Limits the wait of an operation that has just arrived. The limit grows while its database waits for a turn, because the expected wait may be wrong.
 * @param gate has the time at which the database was last seen in the queue
 * @returns a function that cancels the limit
 */
export const limitWait = (
  gate: { readonly queuedAtMs?: number },
  leftMs: number,
  onLate: (limitMs: number) => void,
): (() => void) => {
  const sinceMs = performance.now()
  const check = (waitedMs: number): void => {
    const queuedMs = (gate.queuedAtMs ?? sinceMs) - sinceMs
    const limitMs = Math.round(Math.min(queuedMs + HELD_LIMIT_MS, leftMs - RESERVE_MS))
    if (limitMs > waitedMs) timer = setTimeout(check, limitMs - waitedMs, limitMs)
    else onLate(waitedMs)
  }
  let timer = setTimeout(check, HELD_LIMIT_MS, HELD_LIMIT_MS)
  return () => clearTimeout(timer)
}

/** The error at that limit. @param shortage which nodes lack a place or a turn, if any do */
export const late = (name: string, limitMs: number, shortage: string | undefined): DbClusterError =>
  new DbClusterError('DATABASE_WAKING', `${name} did not wake within ${limitMs} ms${shortage ? `: ${shortage}` : ''}`, {
    hint: shortage
      ? `${SEND_AGAIN}. If this happens often, raise database.max_awake or add nodes`
      : 'nothing was applied. The status of the database shows its replicas; the logs of their nodes show the reason',
    details: { retry_after: 2 },
  })

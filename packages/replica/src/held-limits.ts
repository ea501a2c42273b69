import { DbClusterError } from '@dbcluster/protocol'

/** The maximum number of operations that may wait for one database. Further operations are refused. */
const MAX_HELD = 1_000
/** How long an operation may wait for its database to wake, unless it expects a long wait for its turn. A wake usually takes half a second. */
const HELD_LIMIT_MS = 20_000
/** The share of an operation's time that the expected wait for its turn may take. The wait may turn out longer, and the wake follows. */
const QUEUE_SHARE = 0.5

const SEND_AGAIN = 'nothing was applied: send it again in a moment'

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

/** How long an operation may wait at the gate. */
export const heldLimitMs = (turnWaitMs: number): number => Math.max(HELD_LIMIT_MS, Math.round(turnWaitMs / QUEUE_SHARE))

/** The error at that limit. @param shortage which nodes lack a place or a turn, if any do */
export const late = (name: string, limitMs: number, shortage: string | undefined): DbClusterError =>
  new DbClusterError('DATABASE_WAKING', `${name} did not wake within ${limitMs} ms${shortage ? `: ${shortage}` : ''}`, {
    hint: shortage
      ? `${SEND_AGAIN}. If this happens often, raise database.max_awake or add nodes`
      : 'nothing was applied. The status of the database shows its replicas; the logs of their nodes show the reason',
    details: { retry_after: 2 },
  })

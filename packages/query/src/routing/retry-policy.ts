import type { Deadline } from '@dbcluster/base'
import { type DatabaseRecord, DbClusterError } from '@dbcluster/protocol'
import type { Leadership } from '@dbcluster/rqlite'

/** Pauses between attempts while a cluster elects a leader: about its election time, then longer. */
const PAUSES_MS = [20, 40, 80, 160, 250] as const

/**
 * How long the router retries while no replica can serve. An election takes less than 2 s and a wake less than 8 s. After that a
 * majority is probably gone, and an early error helps the client more than a timeout.
 */
export const PATIENCE_MS = 10_000

/** Times the failed attempts of one request. Create it at the first failure. */
export class Patience {
  readonly #firstFailureMs = performance.now()
  #sinceMs = this.#firstFailureMs
  #runs: number | undefined

  get failingMs(): number {
    return performance.now() - this.#firstFailureMs
  }

  /**
   * Whether another attempt may follow a failed one. The time starts again whenever a replica has woken, because the request may have
   * spent it at that replica's gate (I7).
   */
  allowsRetry({ replicas }: DatabaseRecord): boolean {
    const runs = Object.values(replicas).reduce((sum, { value }) => sum + (value.run ?? 1), 0)
    if (runs !== this.#runs) this.#sinceMs = performance.now()
    this.#runs = runs
    return performance.now() - this.#sinceMs < PATIENCE_MS
  }
}

/** The pause after the failed attempt with this number. */
export const pauseAfterMs = (attempt: number): number => PAUSES_MS[Math.min(attempt, PAUSES_MS.length) - 1] ?? 0

/** The longest pause during an election. Another node may know a leader that this one cannot hear. */
const ELECTION_PAUSE_MS = 1_000

/** Waits before the next attempt. If the leader is lost, waits for the election: a lost node causes many elections, and retries would slow them down. */
export const pauseBeforeRetry = async (deadline: Deadline, pauseMs: number, leadership?: Leadership): Promise<void> => {
  const lost = leadership?.lostLeader
  if (leadership === undefined || lost === undefined) return deadline.pause(pauseMs)
  await new Promise<void>((resolve, reject) => {
    const cancel = leadership.onReplaced(lost, resolve)
    const limitMs = Math.max(pauseMs, Math.min(ELECTION_PAUSE_MS, deadline.leftMs() / 2))
    void deadline.pause(limitMs).then(resolve, reject).then(cancel)
  })
}

/** The error after the last attempt. */
export const unavailable = (name: string, error: DbClusterError, sinceMs: number): DbClusterError => {
  if (error.code === 'OVERLOADED' || error.code === 'SHUTTING_DOWN') return error
  const code = error.code === 'NO_LEADER' || error.code === 'NOT_LEADER' ? 'NO_LEADER' : 'DATABASE_UNAVAILABLE'
  return new DbClusterError(
    code,
    `no replica of ${name} could serve this for ${Math.round(sinceMs)} ms: ${error.message}`,
    {
      hint: 'nothing was applied. More than half of its replicas must be up: the status of the database lists them, the status of the network the nodes. If they are, a write may be running that takes long: wait for it',
      details: { lastCode: error.code, sinceMs: Math.round(sinceMs) },
      cause: error,
    },
  )
}

/** The error for a request that outlived its database. */
export const deletedMeanwhile = (name: string): DbClusterError =>
  new DbClusterError('DATABASE_NOT_FOUND', `${name} was deleted while this request waited`, {
    hint: 'nothing was applied',
  })

/** Refuses a request that would have to go to a node that does not answer. The router retries it. */
export const throwNoLeader = (name: string): never => {
  throw new DbClusterError('NO_LEADER', `the node of the leader of ${name} does not answer`, {
    hint: 'the remaining replicas are electing another leader',
  })
}

import { authorize } from '@dbcluster/auth'
import type { UsageAccount } from '@dbcluster/monitor/usage'
import { internalName, type RateState } from '@dbcluster/protocol'
import type { DatabaseFile } from '@dbcluster/reader'
import type { Admission } from './admission.js'
import type { QueryLimits, QueryNode } from './components.js'
import { accountOf } from './count-usage.js'
import { databaseFor } from './only-database.js'

/** Milliseconds by a clock that never jumps, and that all processes of one machine share; `performance.now` starts anew in each. */
export const monotonicMs = (): number => {
  const [seconds, nanoseconds] = process.hrtime()
  return seconds * 1_000 + nanoseconds / 1_000_000
}

/** Lets another process of this node read a database for one credential, until a moment that is near. */
export interface GrantedLease {
  readonly file: DatabaseFile
  readonly limits: QueryLimits
  /** In which the replica leads, or with which its log ended. */
  readonly term: number
  /** {@link monotonicMs} at which it was asked for. */
  readonly sinceMs: number
  /** {@link monotonicMs} at which it ends. A read that ended later holds if the next grant is for the same file and term. */
  readonly untilMs: number
  /** Peer id of this node. */
  readonly servedBy: string
  /** What the credential has left of its rate. */
  readonly rate?: RateState
  /** What the reads count for. Absent: they are not counted. */
  readonly account?: UsageAccount
}

/** What a grant is asked for. */
export interface LeaseRequest {
  readonly credential: string | undefined
  /** As the app knows it. */
  readonly database: string
  /** Requests that were served under the grant before: they count as if they had come here. */
  readonly requests: number
  /** Whether a read through Raft must come first, as the levels `strong` and `linearizable` promise. */
  readonly proven: boolean
}

/**
 * Grants reads of databases that this node leads, or that sleep here. What lets a `weak` read begin holds for a moment, so it is
 * looked at once and not for each request: who asks, where the leader is, whether it has applied everything. A database that is
 * awake cannot fall asleep before the grant ends. One that sleeps may wake: then the file is released first.
 * @returns undefined where each request must come by itself
 */
export const grantLease = async (
  { authenticator, coordinator, gates, network, sessions, sleepingFiles, limits }: QueryNode,
  admission: Admission,
  { credential, database: given, requests, proven }: LeaseRequest,
): Promise<GrantedLease | undefined> => {
  const principal = await authenticator.authenticate(credential)
  const database = databaseFor(principal, given)
  authorize(principal, 'read', database)
  const name = internalName(principal.app, database)
  const record = coordinator.database(name)
  if (record === undefined) return undefined
  const isAsleep = coordinator.ownReplica(name).stopped !== undefined
  const leave = isAsleep ? gates.enterAsleep(name, 'query') : gates.enter(name, 'query')
  if (leave === undefined) return undefined
  const sinceMs = monotonicMs()
  try {
    const { file, term, forMs } = await (isAsleep ? sleepingFiles.lend(name) : sessions.leads(name, proven))
    const untilMs = monotonicMs() + forMs
    const rate = admission.charge(principal, name, requests)
    setTimeout(leave, untilMs - monotonicMs())
    const account = accountOf(principal, database, record)
    return { file, limits, term, sinceMs, untilMs, account, servedBy: network.peerId, ...(rate && { rate }) }
  } catch (error) {
    leave()
    throw error
  }
}

import { authorize } from '@dbcluster/auth'
import { Deadline, monotonicMs } from '@dbcluster/base'
import { settingsOf } from '@dbcluster/metadata'
import type { UsageAccount } from '@dbcluster/monitor/usage'
import { DbClusterError, internalName, type LeaseMessage, type LeaseOffer, type RateState } from '@dbcluster/protocol'
import type { QueryLimits } from '../database/components.js'
import { LEASE_MS, type ReadLease } from '../database/leases/read-lease.js'
import type { LeaseHolder } from '../database/local-database.js'
import { hasHistory, holdersOf } from '../database/placement.js'
import type { Admission } from './admission.js'
import type { QueryNode } from './components.js'
import { accountOf } from './count-usage.js'
import { databaseFor } from './only-database.js'

/** The longest wait for a lease. It covers a read through Raft, and a replica that is falling asleep. */
const GRANT_LIMIT_MS = 10_000

/** A lease for a serving process. It lets the process answer the reads of one credential from one database. */
export interface GrantedLease extends Pick<ReadLease, 'file' | 'term' | 'untilMs'> {
  readonly limits: QueryLimits
  /** When the node began to work on it, by `monotonicMs`. A later release or revocation of the file ends it. */
  readonly sinceMs: number
  /** The peer id of this node. */
  readonly servedBy: string
  /** What the credential has left of its rate. */
  readonly rate?: RateState
  /** What the reads count for. Absent: they are not counted. */
  readonly account?: UsageAccount
  /** The database has the setting `integer_arguments`. */
  readonly integerArguments?: true | undefined
  /** Whether the database enforces them. @default true */
  readonly foreignKeys?: boolean
}

/** A serving process's request for a lease. */
export interface LeaseRequest {
  readonly credential: string | undefined
  /** The app's name for it. */
  readonly database: string
  /** Requests that the process has answered since its last request. They count for the rate limits. */
  readonly requests: number
  /** Whether a read through Raft must come first, as the levels `strong` and `linearizable` promise. */
  readonly proven: boolean
}

/**
 * Grants a lease to a serving process. The node checks credential, limits and freshness once for each lease, not for each read.
 * @returns undefined if the process has to send each request to the node
 */
export const grantToProcess = async (
  { authenticator, coordinator, databases, gates, network, limits, reserved }: QueryNode,
  { credential, database: given, requests, proven }: LeaseRequest,
  { admission, holder }: { readonly admission: Admission; readonly holder: LeaseHolder | undefined },
): Promise<GrantedLease | undefined> => {
  const principal = await authenticator.authenticate(credential)
  const database = databaseFor(principal, given)
  authorize(principal, 'read', database)
  const name = internalName(principal.app, database)
  const record = coordinator.database(name)
  if (record === undefined || reserved.has(name)) return undefined
  const isAsleep = gates.isClosed(name)
  // Requests that were served count even if no lease follows.
  const rate = admission.charge(principal, name, requests)
  if (isAsleep ? coordinator.ownReplica(name).stopped === undefined : databases.running(name) === undefined)
    return undefined
  const sinceMs = monotonicMs()
  const lease = await insideGate(gates.enterAsleep(name, 'query'), (deadline) =>
    databases.get(name).lend(proven ? 'strong' : 'weak', deadline, holder),
  )
  if (lease === undefined) return undefined
  const { file, term, untilMs } = lease
  const account = accountOf(principal, database, record)
  // The settings may have changed during the wait.
  const { integerArguments } = settingsOf(coordinator.database(name))
  const { foreignKeys } = record.decree
  const servedBy = network.peerId
  return {
    file,
    limits,
    term,
    sinceMs,
    untilMs,
    account,
    servedBy,
    integerArguments,
    foreignKeys,
    ...(rate && { rate }),
  }
}

/**
 * Grants a lease to the node of a follower.
 * @returns undefined if there is none now
 * @throws DbClusterError `NOT_LEADER`, `NOT_REPLICA`: the other node should look for the leader again
 */
export const grantToFollower = async (
  { coordinator, databases, gates }: QueryNode,
  peerId: string,
  request: Extract<LeaseMessage, { type: 'acquire' }>,
): Promise<LeaseOffer | undefined> => {
  const { name } = request
  const record = coordinator.database(name)
  if (record === undefined || !hasHistory(record, request) || !holdersOf(record).includes(peerId)) return undefined
  if (databases.running(name) === undefined)
    throw new DbClusterError('NOT_REPLICA', `this node holds no running replica of ${name}`)
  const leave = gates.enter(name, 'query')
  return leave && insideGate(leave, (deadline) => databases.get(name).grant(peerId, deadline))
}

/** Stays inside the gate of a database until the lease has expired, so that an awake database does not fall asleep under it. */
const insideGate = async <T>(
  leave: () => void,
  getLease: (deadline: Deadline) => Promise<T | undefined>,
): Promise<T | undefined> => {
  const deadline = new Deadline(GRANT_LIMIT_MS)
  let lease: T | undefined
  try {
    lease = await getLease(deadline)
    return lease
  } finally {
    deadline.end()
    if (lease === undefined) leave()
    else setTimeout(leave, LEASE_MS)
  }
}

import { damageOf } from '@dbcluster/metadata'
import {
  type ClientRequest,
  type ClientResponse,
  type DatabaseRecord,
  DbClusterError,
  decodeMessage,
  decodeRawResponse,
  encodeWithBody,
  FORWARD_PROTOCOL,
  fromErrorBody,
  isJsonMessage,
  mayChange,
  type Operation,
  type RawRequest,
  type ResultMeta,
  toDbClusterError,
} from '@dbcluster/protocol'
import type { Leadership } from '@dbcluster/rqlite'
import type { QueryNetwork } from '../components.js'
import { damageError } from '../damage-error.js'
import { readFailure, writeFailure } from '../failures.js'
import { holdersOf } from '../placement.js'
import { encodeSmall } from './encode-small.js'
import { takeOwnTimes } from './own-times.js'
import type { RequestContext } from './request-context.js'

/** How much to shorten a request's timeout when forwarding it. This leaves the receiver time to report whether a write was applied. */
const ANSWER_MARGIN_MS = 20
/** The default timeout for other nodes to report on their replicas. It is short, because a late status is useless. */
const STATUS_WITHIN_MS = 1_000

/** The successful response to a forwarded request. */
export interface Forwarded {
  readonly result: unknown
  readonly meta: ResultMeta
}

/** How a request is forwarded. */
export interface ForwardOptions {
  /** Whether the request only reads. */
  readonly readOnly: boolean
  /** The operation to send. @default the operation of the request */
  readonly operation?: Operation
  /** The HTTP body to send instead of the operation. @default none */
  readonly raw?: RawRequest | undefined
  /** The time limit for the response. @default what is left of the request's time */
  readonly timeoutMs?: number
  /** If given, the request fails early when the target node stops responding and another node becomes the leader. @default the request waits */
  readonly leadership?: Leadership | undefined
  /** Whether the request fails as soon as the target node stops answering health probes. @default false */
  readonly endsAtSilence?: boolean
}

/**
 * Forwards a request to another node, with the principal that this node has authenticated.
 * @throws DbClusterError the other node's error; `NODE_UNREACHABLE` or `OVERLOADED` if that node certainly received nothing;
 * `OUTCOME_UNKNOWN` if a request that can change something got no response
 */
export const forward = async (
  network: QueryNetwork,
  peerId: string,
  context: RequestContext,
  {
    readOnly,
    raw,
    leadership,
    endsAtSilence = false,
    operation = context.request.operation,
    timeoutMs: withinMs = Number.POSITIVE_INFINITY,
  }: ForwardOptions,
): Promise<Forwarded> => {
  const timeoutMs = Math.max(1, Math.ceil(Math.min(context.deadline.leftMs(), withinMs)))
  const request = { operation, raw, timeoutMs: Math.max(1, timeoutMs - ANSWER_MARGIN_MS) }
  const payload = encodeForward(context, request)
  const signal = context.deadline.cancelSignal
  let answer: Uint8Array
  try {
    answer = await new Promise((resolve, reject) => {
      const giveUp = (): void => reject(fellSilent())
      const onSilent = (): void => (endsAtSilence ? giveUp() : undefined)
      const sent = network.request(peerId, FORWARD_PROTOCOL, payload, { signal, timeoutMs, onSilent })
      void sent.then(resolve, reject).then(leadership?.onReplaced(peerId, giveUp))
    })
  } catch (thrown) {
    throw readOnly ? readFailure(thrown, context.deadline) : writeFailure(thrown, context.deadline)
  }
  const response = isJsonMessage(answer) ? decodeRawResponse(answer) : (decodeMessage(answer) as ClientResponse)
  takeOwnTimes(context, response)
  if (!response.ok) throw fromErrorBody(response.error)
  return response
}

const encodeForward = (
  { principal, hops, request: { requestId } }: RequestContext,
  { operation, raw, timeoutMs }: Pick<ClientRequest, 'operation' | 'raw' | 'timeoutMs'>,
): Uint8Array => {
  if (raw === undefined || (operation.op !== 'query' && operation.op !== 'execute'))
    return encodeSmall({ principal, hops: hops + 1, request: { requestId, timeoutMs, operation } })
  const request = { requestId, timeoutMs, form: raw.form, op: operation.op, database: operation.database }
  return encodeWithBody({ principal, hops: hops + 1, request }, raw.body)
}

const fellSilent = (): DbClusterError =>
  new DbClusterError('OUTCOME_UNKNOWN', 'the node that got the request has fallen silent, and may have applied it', {
    hint: 'read the data before you repeat the write',
    details: { outcome: 'unknown' },
  })

/** Sends a request to other nodes in parallel, and returns the results that arrive in time. Sends nothing if the request was itself forwarded. */
export const peerAnswers = async <T>(
  network: QueryNetwork,
  peerIds: readonly string[],
  context: RequestContext,
  options: Omit<ForwardOptions, 'readOnly'> = {},
): Promise<ReadonlyMap<string, T>> => {
  if (context.hops > 0) return new Map()
  const answers = new Map<string, T>()
  const isLate = async (peerId: string): Promise<boolean> => {
    try {
      const { result } = await forward(network, peerId, context, {
        readOnly: true,
        timeoutMs: STATUS_WITHIN_MS,
        ...options,
      })
      answers.set(peerId, result as T)
      return false
    } catch (error) {
      // Leave this peer out of `answers`. Failures are expected: a peer may be unreachable or slow, or have different metadata for the database.
      return toDbClusterError(error).code === 'TIMEOUT'
    }
  }
  const late = await Promise.all(peerIds.map(isLate))
  // If every peer timed out, the local node probably stalled. Retry once, so that a healthy database is not reported as unavailable.
  if (options.timeoutMs === undefined && late.every(Boolean)) await Promise.all(peerIds.map(isLate))
  return answers
}

/** Returns those of the given nodes that are connected. Nodes that have stopped responding come last. */
export const reachedOf = (network: QueryNetwork, peerIds: readonly string[]): readonly string[] => {
  const connected = new Set(network.connectedPeers())
  const rank = (peerId: string): number => Number(network.health(peerId).silent === true)
  return peerIds.filter((peerId) => connected.has(peerId)).sort((a, b) => rank(a) - rank(b))
}

/** The error codes that make {@link atOneHolder} try the next node. `NOT_REPLICA` means that a node's replica is lost, outdated or still joining. */
const NEXT_NODE_CODES: ReadonlySet<string> = new Set(['NOT_REPLICA', 'NODE_UNREACHABLE'])

/**
 * Runs a request on one node that has a working replica. It tries this node first, then the other nodes with a replica.
 * @throws DbClusterError `DATABASE_UNAVAILABLE` if no reachable node has a working replica; otherwise the error of the node that was tried
 */
export const atOneHolder = async <T>(
  network: QueryNetwork,
  context: RequestContext,
  record: DatabaseRecord,
  here: () => Promise<T>,
): Promise<T> => {
  const placed = [...holdersOf(record)].sort()
  const own = placed.filter((peerId) => peerId === network.peerId)
  const others = context.hops > 0 ? [] : reachedOf(network, placed)
  let last: DbClusterError | undefined
  for (const peerId of [...own, ...others]) {
    context.deadline.check()
    try {
      if (peerId === network.peerId) return await here()
      return (await forward(network, peerId, context, { readOnly: !mayChange(context.request.operation.op) }))
        .result as T
    } catch (thrown) {
      last = toDbClusterError(thrown)
      // If another node does not know the database, try the next node. A node that has just joined may not have the metadata yet.
      const isBehind = peerId !== network.peerId && last.code === 'DATABASE_NOT_FOUND'
      // Do not try further nodes for a forwarded request. Only the node that the client contacted does that.
      if (context.hops > 0 || !(isBehind || NEXT_NODE_CODES.has(last.code))) throw last
    }
  }
  throw new DbClusterError(
    'DATABASE_UNAVAILABLE',
    `no node that can be reached from here has a working replica of ${record.name}`,
    {
      hint: 'GET /v1/database/status shows the replicas, GET /v1/network/status the nodes that are up',
      details: { replicas: placed },
      cause: last,
    },
  )
}

/** Returns a `DATABASE_UNAVAILABLE` or `DATABASE_DAMAGED` error if this node cannot reach a majority of the database's replicas, and undefined otherwise. */
export const majorityGone = (
  network: QueryNetwork,
  record: DatabaseRecord,
  cause: DbClusterError,
): DbClusterError | undefined => {
  const { name } = record
  const reached = new Set([network.peerId, ...network.connectedPeers()])
  const placed = holdersOf(record)
  const missing = placed.filter((peerId) => !reached.has(peerId))
  const stopped = damageError(record)
  const lost = damageOf(record)?.lost.filter((peerId) => reached.has(peerId)).length ?? 0
  if (stopped !== undefined || missing.length + lost < placed.length / 2) return stopped
  return new DbClusterError(
    'DATABASE_UNAVAILABLE',
    `${name} is unavailable: ${missing.length} of the ${placed.length} nodes that hold it cannot be reached from here${lost > 0 ? `, and the replicas on ${lost} more are damaged or lost` : ''}`,
    {
      hint: `nothing was applied. Bring one of the missing nodes back; if their data is lost for good, see "dbcluster db recover ${name}"`,
      details: { ...cause.details, lastCode: cause.code, missing_nodes: missing },
      cause,
    },
  )
}

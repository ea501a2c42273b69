import {
  type ClientRequest,
  type ClientResponse,
  type DatabaseRecord,
  DbClusterError,
  decodeMessage,
  encodeMessage,
  FORWARD_PROTOCOL,
  type ForwardRequest,
  fromErrorBody,
  type Operation,
  type ResultMeta,
  toDbClusterError,
} from '@dbcluster/protocol'
import type { QueryNetwork } from '../database/components.js'
import { readFailure, writeFailure } from '../database/failures.js'
import { holdersOf } from '../database/placement.js'
import type { RequestContext } from './request-context.js'

/**
 * A node that is passed a request gets this much less time than there is, so that its own answer, which knows whether
 * anything was applied, arrives before we give up.
 */
const ANSWER_MARGIN_MS = 20
/** How long other nodes may take to tell about their replicas: a status that is late is worth less than none. */
const STATUS_WITHIN_MS = 1_000

/** What another node answered. */
export interface Forwarded {
  readonly result: unknown
  readonly meta: ResultMeta
}

/** How a request is passed on. */
export interface ForwardOptions {
  /** Whether it can change nothing. */
  readonly readOnly: boolean
  /** @default what was asked of this node */
  readonly operation?: Operation
  /** @default what is left of the request's time */
  readonly timeoutMs?: number
}

/**
 * Passes a request on to another node, for the principal that was established here.
 * @throws DbClusterError what the other node answered; `NODE_UNREACHABLE` and `OVERLOADED` when it certainly got nothing;
 * for what may change something `OUTCOME_UNKNOWN` when its answer did not come
 */
export const forward = async (
  network: QueryNetwork,
  peerId: string,
  context: RequestContext,
  { readOnly, operation = context.request.operation, timeoutMs: withinMs = Number.POSITIVE_INFINITY }: ForwardOptions,
): Promise<Forwarded> => {
  const { signal } = context.deadline
  const timeoutMs = Math.max(1, Math.ceil(Math.min(context.deadline.leftMs(), withinMs)))
  const { credential: _, ...request }: ClientRequest = context.request
  const message: ForwardRequest = {
    principal: context.principal,
    hops: context.hops + 1,
    request: { ...request, operation, timeoutMs: Math.max(1, timeoutMs - ANSWER_MARGIN_MS) },
  }
  let answer: Uint8Array
  try {
    answer = await network.request(peerId, FORWARD_PROTOCOL, encodeMessage(message), { signal, timeoutMs })
  } catch (thrown) {
    throw readOnly ? readFailure(thrown, context.deadline) : writeFailure(thrown, context.deadline)
  }
  const response = decodeMessage(answer) as ClientResponse
  if (!response.ok) throw fromErrorBody(response.error)
  return response
}

/**
 * Asks other nodes, all at once; only those that answered in time are in the result. A request that was passed on to us
 * is not passed on further.
 */
export const peerAnswers = async <T>(
  network: QueryNetwork,
  peerIds: readonly string[],
  context: RequestContext,
  options: Omit<ForwardOptions, 'readOnly'> = {},
): Promise<ReadonlyMap<string, T>> => {
  if (context.hops > 0) return new Map()
  const asked = peerIds.map(async (peerId): Promise<readonly [string, T] | undefined> => {
    try {
      const { result } = await forward(network, peerId, context, {
        readOnly: true,
        timeoutMs: STATUS_WITHIN_MS,
        ...options,
      })
      return [peerId, result as T]
    } catch {
      return undefined // gone, slow, or of another mind about this database: it does not count
    }
  })
  return new Map((await Promise.all(asked)).filter((answer) => answer !== undefined))
}

/** Codes of nodes that did nothing, where another one may: its replica is lost, behind or just being taken in, or it is gone. */
const NEXT_NODE_CODES: ReadonlySet<string> = new Set(['NOT_REPLICA', 'NODE_UNREACHABLE'])

/**
 * Does something that needs any working replica: here if one is placed here, else, or if that one is out of order, at the
 * other nodes in turn.
 * @throws DbClusterError `DATABASE_UNAVAILABLE` if no node can do it; what a node answered
 */
export const atOneHolder = async <T>(
  network: QueryNetwork,
  context: RequestContext,
  record: DatabaseRecord,
  here: () => Promise<T>,
): Promise<T> => {
  const placed = [...holdersOf(record)].sort()
  const connected = new Set(network.connectedPeers())
  const own = placed.filter((peerId) => peerId === network.peerId)
  const others = context.hops > 0 ? [] : placed.filter((peerId) => connected.has(peerId))
  let last: DbClusterError | undefined
  for (const peerId of [...own, ...others]) {
    context.deadline.check()
    try {
      if (peerId === network.peerId) return await here()
      return (await forward(network, peerId, context, { readOnly: true })).result as T
    } catch (thrown) {
      last = toDbClusterError(thrown)
      // A node that was passed the request answers for itself: the first node is the one that goes on.
      if (context.hops > 0 || !NEXT_NODE_CODES.has(last.code)) throw last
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

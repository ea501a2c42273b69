import type { Network } from '@dbcluster/network'
import {
  CLIENT_PROTOCOL,
  type ClientRequest,
  type ClientResponse,
  DbClusterError,
  decodeRawResponse,
  encodeWithBody,
  fromErrorBody,
  isDbClusterError,
  isJsonMessage,
  type JsonRows,
  LIMITS,
  mayChange,
  type Operation,
  type OperationName,
  type RowsResult,
  valuesOf,
  WATCH_PROTOCOL,
} from '@dbcluster/protocol/client'
import type { Deadline } from '../deadline.js'
import type { OperationOf, TransportAnswer, TransportCallOptions } from '../transport.js'

/** `@dbcluster/network`, however it was loaded. */
export type NetworkPackage = typeof import('@dbcluster/network')

/** The network in client mode, and how its messages are encoded. */
export interface Nodes extends Pick<NetworkPackage, 'decodeMessage' | 'encodeMessage'> {
  readonly network: Network
  /** The connected nodes that have said that they take raw requests. */
  readonly takingRaw: Set<string>
}

/** What a request needs beside its operation. */
export interface Sending extends Pick<TransportCallOptions, 'credential' | 'requestId' | 'raw'> {
  readonly deadline: Deadline
  /** Called repeatedly while the node is silent. */
  readonly onSilent?: (() => void) | undefined
}

/** Every request has a listener, so that the network probes its node and later requests can avoid it. */
const keepWaiting = (): void => undefined

/** One attempt: one request frame to one node, and its answer. */
export const exchange = async <O extends OperationName>(
  { network, takingRaw, encodeMessage, decodeMessage }: Nodes,
  peerId: string,
  operation: OperationOf<O>,
  { credential, requestId, raw, deadline, onSilent = keepWaiting }: Sending,
): Promise<TransportAnswer<O>> => {
  const timeoutMs = Math.max(1, deadline.remainingMs())
  // JSON is the shortest way for rows, also where their values are wanted.
  const wantsValues = operation.op === 'query' && !('json' in operation)
  const request: ClientRequest = {
    requestId,
    timeoutMs,
    operation: wantsValues ? { json: 'arrays', ...operation } : operation,
    ...(credential === undefined ? {} : { credential }),
  }
  let response: unknown
  try {
    const { signal } = deadline
    // Probes during the long wait of a live query would keep the node busy. The health checks find a node that is gone.
    const [protocol, options] =
      operation.op === 'watch'
        ? [WATCH_PROTOCOL, { signal, timeoutMs, requestsMax: LIMITS.waitingRequests }]
        : [CLIENT_PROTOCOL, { signal, timeoutMs, onSilent }]
    const payload =
      raw !== undefined && 'database' in operation && takingRaw.has(peerId)
        ? encodeWithBody(
            { credential, requestId, timeoutMs, form: raw.form, op: operation.op, database: operation.database },
            raw.body,
          )
        : encodeMessage(request)
    const answer = await network.request(peerId, protocol, payload, options)
    response = isJsonMessage(answer) ? decodeRawResponse(answer) : decodeMessage(answer)
  } catch (error) {
    throw localFault(error, operation, deadline)
  }
  if (!isResponse(response)) {
    throw new DbClusterError(
      mayChange(operation) ? 'OUTCOME_UNKNOWN' : 'INTERNAL',
      `${peerId} sent an invalid answer`,
      {
        hint: 'the versions of node and client may be incompatible: update the older one',
        requestId,
      },
    )
  }
  if (!response.ok) throw fromErrorBody({ request_id: requestId, ...response.error })
  if ('takesRaw' in response) takingRaw.add(peerId)
  const result = wantsValues ? valuesOf(response.result as RowsResult | JsonRows) : response.result
  return { result: result as TransportAnswer<O>['result'], meta: response.meta }
}

/**
 * The error for the caller. Our deadline knows why a request ended: time limit, signal or `close()`. A time limit of the
 * network layer counts as ours; after it, the outcome of a write is unknown.
 */
const localFault = (error: unknown, operation: Operation, deadline: Deadline): unknown => {
  if (!isDbClusterError(error)) return error
  if (error.code === 'NODE_UNREACHABLE') return error
  if (deadline.signal.aborted || error.code === 'TIMEOUT') return deadline.error(operation.op, mayChange(operation))
  return error
}

const isResponse = (value: unknown): value is ClientResponse => {
  if (typeof value !== 'object' || value === null || !('ok' in value)) return false
  if (value.ok === true) return 'result' in value && 'meta' in value
  return value.ok === false && 'error' in value && typeof value.error === 'object' && value.error !== null
}

import type { OperationOf, Transport, TransportAnswer } from '@dbcluster/client'
import {
  Cancellation,
  commitInSteps,
  DbClusterError,
  isDbClusterError,
  type JsonRows,
  mayChange,
  OPERATIONS,
  type Operation,
  type OperationName,
  RAW_MAX_CHARS,
  type RawRequest,
  type ResultMeta,
  type ValueFormat,
} from '@dbcluster/protocol'
import type { GatewayConfig } from './config.js'
import type { HttpRequest } from './request/request.js'

/** The answer to a query, if this process can read it at once. Its rows are a text, with the values in `format`. */
export type ReadNow = (
  operation: OperationOf<'query'>,
  credential: string,
  format?: ValueFormat,
) => { readonly result: JsonRows; readonly meta: ResultMeta } | undefined

/** Collaborators for calls to the nodes. */
export interface CallComponents {
  readonly transport: Transport & { readonly readNow?: ReadNow; readonly takesRaw?: true }
  readonly config: GatewayConfig
}

/** The HTTP request on whose behalf the gateway calls the nodes. */
export interface CallContext extends Pick<HttpRequest, 'requestId' | 'onDisconnect'> {
  readonly credential: string
  /** @default the time limit of the operation */
  readonly timeoutMs?: number
  /** The body of a single statement. The result may then be the body of the response. @default none */
  readonly raw?: RawRequest | undefined
}

/** The transport enforces the timeout. The gateway ends the call itself if the transport is this much late. */
const GRACE_MS = 250

/** Returns the time limit of an operation, in milliseconds. */
export const timeLimitOf = (op: OperationName, config: GatewayConfig): number =>
  OPERATIONS[op].long === true ? config.transactionTimeoutMs : config.queryTimeoutMs

/**
 * Sends an operation to the nodes. The call ends at the time limit or when the HTTP client disconnects, even if the
 * transport does not respond.
 */
export const callNodes = <O extends OperationName>(
  components: CallComponents,
  operation: OperationOf<O> & { readonly op: O },
  caller: CallContext,
): Promise<TransportAnswer<O>> => {
  if (operation.op !== 'interact') return callOnce<O>(components, operation, caller)
  const { credential, requestId, onDisconnect, timeoutMs = timeLimitOf(operation.op, components.config) } = caller
  const startedMs = performance.now()
  return commitInSteps(operation, (step) => {
    const leftMs = Math.max(1, timeoutMs - Math.floor(performance.now() - startedMs))
    return callOnce<O>(components, step, { credential, requestId, onDisconnect, timeoutMs: leftMs })
  })
}

const callOnce = <O extends OperationName>(
  { transport, config }: CallComponents,
  operation: OperationOf<O> & { readonly op: O },
  caller: CallContext,
): Promise<TransportAnswer<O>> => {
  const { credential, requestId, onDisconnect, raw, timeoutMs = timeLimitOf(operation.op, config) } = caller
  const isRaw = transport.takesRaw === true && raw !== undefined && raw.body.length <= RAW_MAX_CHARS
  const signal = new Cancellation()
  return new Promise((resolve, reject) => {
    let stopListening: (() => void) | undefined
    const cleanUp = (): void => {
      clearTimeout(timer)
      stopListening?.()
    }
    const fail = (error: DbClusterError): void => {
      cleanUp()
      reject(error)
      signal.abort(error)
    }
    const timer = setTimeout(() => fail(timeoutError(operation, timeoutMs)), timeoutMs + GRACE_MS)
    stopListening = onDisconnect(() =>
      fail(new DbClusterError('CANCELLED', 'the HTTP client closed the connection', { requestId })),
    )
    transport.call<O>(operation, { credential, requestId, timeoutMs, signal, ...(isRaw && { raw }) }).then(
      (answer) => {
        cleanUp()
        resolve(answer)
      },
      (error: unknown) => {
        cleanUp()
        reject(withHttpHint(operation.op, withoutAddresses(error)))
      },
    )
  })
}

/**
 * The gateway's own failures to reach a node name addresses, and no node has checked the credential. So only the log gets their text.
 * An error that a node has sent has the id of its request.
 */
const withoutAddresses = (error: unknown): unknown => {
  if (!isDbClusterError(error) || error.requestId !== undefined) return error
  const { code, details } = error
  if (code !== 'NETWORK_MISMATCH' && (details?.bootstrapPeers ?? details?.protocol) === undefined) return error
  const next = code === 'OUTCOME_UNKNOWN' ? 'read the data before you repeat a write' : 'try again later'
  return new DbClusterError(code, 'the gateway has got no answer from a node', {
    hint: `${next}. The log of the gateway has the cause, under this request_id`,
    cause: error,
  })
}

const timeoutHint = (op: OperationName): string =>
  `check the status of the database, and try again; the limit is the header X-Timeout-Ms, and at most ${OPERATIONS[op].long === true ? 'transaction_timeout' : 'query_timeout'} in the configuration of the server`

/** After a timeout, the transport's hint names an option of the SDK. An HTTP client needs the header instead. */
const withHttpHint = (op: OperationName, error: unknown): unknown => {
  if (!isDbClusterError(error) || error.code !== 'TIMEOUT' || !error.hint?.includes('timeoutMs')) return error
  const { message, details, requestId } = error
  return new DbClusterError('TIMEOUT', message, { hint: timeoutHint(op), details, requestId, cause: error })
}

const timeoutError = (operation: Operation, timeoutMs: number): DbClusterError => {
  const { op } = operation
  return mayChange(operation)
    ? new DbClusterError('OUTCOME_UNKNOWN', `${op} got no answer within ${timeoutMs} ms`, {
        hint: 'the write may have been applied: read the data before you repeat it',
      })
    : new DbClusterError('TIMEOUT', `${op} got no answer within ${timeoutMs} ms`, { hint: timeoutHint(op) })
}

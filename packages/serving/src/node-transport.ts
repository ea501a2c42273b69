import type { OperationOf, Transport, TransportAnswer, TransportCallOptions, TransportStatus } from '@dbcluster/client'
import {
  type ClientRequest,
  type ClientResponse,
  DbClusterError,
  fromErrorBody,
  mayChange,
  type Operation,
  type OperationName,
} from '@dbcluster/protocol'
import { withBytes } from '@dbcluster/query'
import type { LeasedReads } from './leased-reads.js'

const LONG_WAIT_MS = 500

/** Lets the node run a client's request. @returns undefined if the request was cancelled, or the node has ended */
export type RequestAnswer = (
  request: ClientRequest,
  signal: TransportCallOptions['signal'],
) => Promise<ClientResponse | undefined>

/** Connects the HTTP API to this process's node. A read is answered in this process when that holds a lease. */
export class NodeTransport implements Transport {
  readonly readNow: LeasedReads['readNow']
  readonly takesRaw = true
  readonly #requestAnswer: RequestAnswer
  readonly #reads: LeasedReads

  constructor(requestAnswer: RequestAnswer, reads: LeasedReads) {
    this.#requestAnswer = requestAnswer
    this.#reads = reads
    this.readNow = reads.readNow
  }

  async connect(): Promise<void> {}

  async close(): Promise<void> {}

  /** This process ends with its node. */
  status(): TransportStatus {
    return { ready: true }
  }

  async call<O extends OperationName>(
    operation: OperationOf<O>,
    options: TransportCallOptions,
  ): Promise<TransportAnswer<O>> {
    const startedMs = performance.now()
    const answer =
      (await this.#reads.answer(operation, options)) ??
      (await this.#sendToNode(operation, withTimeLeft(options, startedMs)))
    if (operation.op !== 'readPart') return answer
    return { ...answer, result: (await withBytes(answer.result)) as typeof answer.result }
  }

  async #sendToNode<O extends OperationName>(
    operation: OperationOf<O>,
    { signal, ...options }: TransportCallOptions,
  ): Promise<TransportAnswer<O>> {
    const request = { operation, ...options } as ClientRequest
    const response = await this.#requestAnswer(request, signal)
    if (response === undefined)
      throw signal?.aborted ? new DbClusterError('CANCELLED', 'the caller cancelled the request') : nodeEnded(operation)
    if (!response.ok) throw fromErrorBody(response.error)
    return response as TransportAnswer<O> & typeof response
  }
}

/** Deducts a long wait for a lease. After a short wait, errors should still name the caller's own time limit. */
const withTimeLeft = (options: TransportCallOptions, startedMs: number): TransportCallOptions => {
  const waitedMs = Math.floor(performance.now() - startedMs)
  return waitedMs < LONG_WAIT_MS ? options : { ...options, timeoutMs: Math.max(1, options.timeoutMs - waitedMs) }
}

/** This process outlives a killed node for a moment. */
const nodeEnded = (operation: Operation): DbClusterError =>
  mayChange(operation)
    ? new DbClusterError('OUTCOME_UNKNOWN', 'the node ended before it answered', {
        hint: 'the write may have been applied: read the data before you repeat it',
      })
    : new DbClusterError('NODE_UNREACHABLE', 'the node ended before it answered', { hint: 'send it to another node' })

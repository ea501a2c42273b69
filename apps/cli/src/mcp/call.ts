import { randomUUID } from 'node:crypto'
import type { OperationOf, Transport } from '@dbcluster/client'
import { runJob } from '@dbcluster/client/internal'
import {
  type JobKind,
  type OperationName,
  type OperationResults,
  type TransferStatus,
  timeLimitMs,
} from '@dbcluster/protocol'

/** The way to the nodes. */
export interface Connection {
  readonly transport: Transport
  readonly credential: string
}

/** Sends the requests of one call of a tool. Cancelling the call cancels them on the nodes. */
export interface Call {
  ask<O extends OperationName>(operation: OperationOf<O>): Promise<OperationResults[O]>
  /** Runs a job to its end. */
  job(operation: OperationOf<JobKind>): Promise<TransferStatus>
}

/** @param onProgress gets a line for each status of a job */
export const createCall = (
  { transport, credential }: Connection,
  cancelled: AbortSignal,
  onProgress: (message: string) => void,
): Call => {
  const requestId = `mcp-${randomUUID()}`
  const ask = async <O extends OperationName>(
    operation: OperationOf<O>,
    signal?: AbortSignal,
  ): Promise<OperationResults[O]> => {
    signal?.throwIfAborted()
    const timeoutMs = timeLimitMs(operation.op)
    return (await transport.call<O>(operation, { credential, requestId, signal, timeoutMs })).result
  }
  return {
    ask: (operation) => ask(operation, cancelled),
    job: async (operation) => {
      const report = ({ phase, progress }: TransferStatus): void =>
        onProgress(`${operation.op}: ${phase}${progress === undefined ? '' : ` ${Math.round(100 * progress)}%`}`)
      onProgress(`${operation.op}: starting`)
      return runJob(ask, operation, { signal: cancelled, onProgress: report })
    },
  }
}

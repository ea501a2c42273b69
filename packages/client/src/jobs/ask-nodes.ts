import type { OperationName, OperationResults } from '@dbcluster/protocol/client'
import type { OperationOf } from '../transport.js'

/** Sends one request of a job to the nodes. The signal cancels only that request. */
export type AskNodes = <O extends OperationName>(
  operation: OperationOf<O>,
  signal?: AbortSignal | undefined,
) => Promise<OperationResults[O]>

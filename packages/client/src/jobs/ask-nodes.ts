import type { OperationName, OperationResults } from '@dbcluster/protocol/client'
import type { OperationOf } from '../transport.js'

/** Asks the nodes for one step of a job; the signal cancels that step. */
export type AskNodes = <O extends OperationName>(
  operation: OperationOf<O>,
  signal?: AbortSignal | undefined,
) => Promise<OperationResults[O]>

import type { OperationResults } from '@dbcluster/protocol/client'

/** @deprecated Use `JobStatus`. */
export type TransferStatus = OperationResults['transfer']

import { operations, StatementSchema as Statement } from './client-protocol-schema.js'

/** @deprecated Check the whole request with `ClientRequestSchema`, which is ten times as fast. */
export const OperationSchema = operations

/** @deprecated Check the whole request with `ClientRequestSchema`. */
export const StatementSchema = Statement

/** @deprecated Use `RaftView` of `@dbcluster/rqlite`. */
export interface RaftPosition {
  lastIndex: number
  lastTerm: number
  commitIndex: number
  appliedIndex: number
  isLeader: boolean
  /** Raft ids. */
  voters: string[]
}

import type { NetworkTime } from '@dbcluster/base'
import { type DataOperation, DbClusterError, isKeyed, type Principal } from '@dbcluster/protocol'
import type { CheckedStatement } from './check-statements.js'
import { keyOf, type RequestKey } from './entries/request-key.js'

/**
 * How the statements of a write are committed.
 * - `single`: one statement, which may share its commit with statements of other callers
 * - `batch`: if one statement fails, the others are still applied. Resending a failed batch is therefore unsafe
 * - `transaction`: if one statement fails, all are rolled back
 */
export type Atomicity = 'single' | 'batch' | 'transaction'

/** One write: its statements, and how to commit them as one entry of the Raft log. `writes/run-program.ts` runs all programs. */
export interface Program {
  readonly statements: readonly CheckedStatement[]
  readonly atomicity: Atomicity
  /** If false, foreign keys are not enforced for this program. If true, the database's setting decides. */
  readonly foreignKeys: boolean
  /** The idempotency key. It is stored together with the write. If the key is already stored, the write fails. */
  readonly key?: RequestKey
  /** The data version that an open transaction has read. Set only for that transaction's commit, which fails if the version has changed. */
  readonly version?: number
}

interface Request {
  readonly operation: DataOperation
  readonly statements: readonly CheckedStatement[]
  readonly principal: Principal
}

/** Converts a write operation to a {@link Program}. Accepts `execute`, `batch`, `transaction`, `createTable` and `dropTable`. */
export const programOf = ({ operation, statements, principal }: Request, time: NetworkTime): Program => {
  const { op } = operation
  if (op === 'export' || op === 'schema') throw new DbClusterError('INTERNAL', `${op} is not a write`)
  const atomicity = op === 'batch' || op === 'transaction' ? op : 'single'
  const foreignKeys = operation.op !== 'transaction' || operation.foreignKeys !== false
  if (!isKeyed(operation)) return { statements, atomicity, foreignKeys }
  const key = keyOf(operation, time, principal.narrow !== undefined)
  // Each statement carries the idempotency key, because a group commit mixes the statements of several programs.
  return { statements: statements.map((one) => ({ key, ...one })), atomicity, foreignKeys, key }
}

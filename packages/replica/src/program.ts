import { type DataOperation, DbClusterError, isKeyed } from '@dbcluster/protocol'
import type { CheckedStatement } from './check-statements.js'
import { keyOf, type RequestKey } from './entries/request-key.js'

/**
 * What happens when one statement fails. A `transaction` is rolled back as a whole. A `batch` applies its other statements, so it is never resent.
 * A `single` statement may share its commit with statements of other callers.
 */
export type Atomicity = 'single' | 'batch' | 'transaction'

/** Statements that become one entry of the Raft log. Every write is a program, and `writes/run-program.ts` runs it. */
export interface Program {
  readonly statements: readonly CheckedStatement[]
  readonly atomicity: Atomicity
  /** If false, foreign keys are switched off around this transaction. Otherwise the setting of the database applies. */
  readonly foreignKeys: boolean
  /** The idempotency key. It is stored together with the write. If the key is already stored, the write fails. */
  readonly key?: RequestKey
  /**
   * The version of the data that an open transaction has seen. Set only if this program commits such a transaction.
   * The commit fails if the version has changed since.
   */
  readonly version?: number
}

/** The program of an `execute`, a `batch`, a `transaction`, a `createTable` or a `dropTable`. */
export const programOf = (operation: DataOperation, statements: readonly CheckedStatement[]): Program => {
  const { op } = operation
  if (op === 'export' || op === 'schema') throw new DbClusterError('INTERNAL', `${op} is not a write`)
  const atomicity = op === 'batch' || op === 'transaction' ? op : 'single'
  const foreignKeys = operation.op !== 'transaction' || operation.foreignKeys !== false
  if (!isKeyed(operation)) return { statements, atomicity, foreignKeys }
  const key = keyOf(operation)
  // Each statement carries the idempotency key, because a group commit mixes the statements of several programs.
  return { statements: statements.map((one) => ({ key, ...one })), atomicity, foreignKeys, key }
}

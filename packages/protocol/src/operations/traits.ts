import { TRAITS } from '../../generated/operations.js'
import { LIMITS } from '../limits.js'
import type { AuditedOperation, DataOperation, Operation, OperationName, OperationTraits } from './declaration.js'
import { selectionOf } from './results/lists.js'

/** The traits of every operation, by its name. Authorization, audit, time limits, retries and routing go by them. */
export const OPERATIONS: Readonly<Record<OperationName, OperationTraits & { readonly audit?: AuditedOperation }>> =
  TRAITS

/** Whether an operation works on the rows or the schema of one database. */
export const isDataOperation = (operation: Operation): operation is DataOperation =>
  OPERATIONS[operation.op].leader === true

/** Whether the leader has to do it: any replica may answer a query that accepts stale rows. */
export const needsLeader = (operation: Operation): boolean =>
  isDataOperation(operation) && !(operation.op === 'query' && operation.consistency === 'none')

/** Whether doing an operation twice does no harm, so that it may be sent again when its outcome is unknown. */
export const isRepeatable = (op: OperationName): boolean => OPERATIONS[op].repeatable === true

/** A write with an idempotency key. */
export type KeyedOperation = Extract<Operation, { readonly op: 'execute' | 'transaction' }> & {
  readonly idempotencyKey: string
}

/** Whether a write has an idempotency key. */
export const isKeyed = (operation: Operation): operation is KeyedOperation =>
  'idempotencyKey' in operation && operation.idempotencyKey !== undefined

/** Whether this very request may be sent again when its outcome is unknown. */
export const mayRepeat = (operation: Operation): boolean =>
  isRepeatable(operation.op) || hasJobId(operation) || isKeyed(operation) || staysUncommitted(operation)

const hasJobId = (operation: Operation): boolean => 'job' in operation && operation.job !== undefined

/** Whether a request without a response may have changed something. Its error is then `OUTCOME_UNKNOWN`. */
export const mayChange = (given: Operation | OperationName): boolean =>
  typeof given === 'string'
    ? !isRepeatable(given) || OPERATIONS[given].changes === true
    : mayChange(given.op) && !staysUncommitted(given)

/** Only its commit applies an open transaction. Each name of it is used once, so a repeated request does not run again. */
const staysUncommitted = (operation: Operation): boolean => operation.op === 'interact' && operation.end !== 'commit'

/** Milliseconds that an operation gets when its caller names none. Only a batch or a transaction may ask for more. */
export const timeLimitMs = (op: OperationName): number =>
  OPERATIONS[op].long === true ? LIMITS.transactionTimeoutMs : LIMITS.queryTimeoutMs

/** The operations whose answers grow with the number of databases. */
const LISTS: ReadonlySet<string> = new Set(['list', 'inventory', 'backups', 'databases', 'replicaMap'])

/** Whether an operation asks for a part of a list. */
export const selects = (operation: Operation): boolean =>
  LISTS.has(operation.op) && Object.keys(selectionOf(operation)).length > 0

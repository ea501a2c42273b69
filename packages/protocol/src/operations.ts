import type { Operation, OperationName } from './client-protocol.js'
import type { Scope } from './credential-info.js'
import {
  ANALYSIS_LEVEL,
  FILES_LEVEL,
  FIRST_LEVEL,
  HISTORY_LEVEL,
  IDEMPOTENCY_LEVEL,
  JOBS_LEVEL,
  JOIN_LEVEL,
  KEYS_LEVEL,
  MONITOR_LEVEL,
  OUTCOME_LEVEL,
  RESERVATIONS_LEVEL,
  SCALE_LEVEL,
  SELECTOR_LEVEL,
  SIGN_UP_LEVEL,
  WATCH_LEVEL,
} from './levels.js'
import { LIMITS } from './limits.js'
import { SELECTOR_FIELDS, selectionOf } from './lists.js'
import { beginsWithDigit } from './names.js'
import { levelOfSettings } from './settings.js'
import { importSettingsOf } from './transfer.js'

/** What an operation needs, and what may be done with it. What is absent is not so. */
export interface OperationTraits {
  /** What the credential must allow; `operator`: only who holds the cluster key may do it. */
  readonly scope: Scope | 'operator'
  /** If its statements change nothing, the scope `read` is enough. */
  readonly readersToo?: true
  /** Works on the rows or the schema of one database, on the leader's node; a query of consistency `none` on any replica's. */
  readonly leader?: true
  /** Creates the database where it is missing. */
  readonly creates?: true
  /** Doing it twice does no harm: it is sent again when its outcome is unknown. */
  readonly repeatable?: true
  /** It is `repeatable`, and yet it changes a database: a lost response leaves its outcome unknown. */
  readonly changes?: true
  /** It may take as long as a transaction. */
  readonly long?: true
  /** Nodes know it from this level on. Absent: all do. */
  readonly level?: number
  /** Its name in the audit log. */
  readonly audit?: string
  /** Its endpoint of the HTTP API. Absent: for clients that reach nodes themselves. */
  readonly http?: `${'GET' | 'POST' | 'DELETE'} /v1/${string}`
}

/**
 * Everything that can be asked of a node. Authorization, audit, time limits, retries, routing and the HTTP API on both
 * sides go by this table; a new operation begins with its line here.
 */
// biome-ignore format: a table
const TABLE = {
  // The rows and the schema of a database.
  query:          { scope: 'read',  leader: true, creates: true, repeatable: true, http: 'POST /v1/database/query' },
  execute:        { scope: 'write', leader: true, creates: true, http: 'POST /v1/database/exec' },
  batch:          { scope: 'write', readersToo: true, leader: true, creates: true, long: true, http: 'POST /v1/database/batch' },
  transaction:    { scope: 'write', readersToo: true, leader: true, creates: true, long: true, http: 'POST /v1/database/transaction' },
  interact:       { scope: 'write', readersToo: true, leader: true, creates: true, long: true, http: 'POST /v1/database/interact' },
  outcome:        { scope: 'read',  repeatable: true, level: OUTCOME_LEVEL, http: 'POST /v1/database/outcome' },
  schema:         { scope: 'read',  leader: true, creates: true, repeatable: true, http: 'POST /v1/database/schema' },
  diff:           { scope: 'read',  repeatable: true, level: ANALYSIS_LEVEL, http: 'GET /v1/database/diff' },
  createTable:    { scope: 'write', leader: true, creates: true, http: 'POST /v1/database/create-table' },
  dropTable:      { scope: 'write', leader: true, audit: 'dropTable', http: 'POST /v1/database/drop-table' },
  watch:          { scope: 'read',  repeatable: true, level: WATCH_LEVEL, http: 'POST /v1/database/watch' },

  // A database as a whole.
  open:           { scope: 'read',  creates: true, repeatable: true, changes: true, http: 'POST /v1/database/open' },
  create:         { scope: 'write', creates: true, repeatable: true, changes: true, long: true, level: SIGN_UP_LEVEL, http: 'POST /v1/database/create' },
  list:           { scope: 'read',  repeatable: true, http: 'GET /v1/database/list' },
  status:         { scope: 'read',  repeatable: true, http: 'GET /v1/database/status' },
  locate:         { scope: 'read',  repeatable: true },
  wake:           { scope: 'read',  repeatable: true, audit: 'wakeDatabase', http: 'POST /v1/database/wake' },
  hibernate:      { scope: 'write', repeatable: true, audit: 'hibernateDatabase', http: 'POST /v1/database/hibernate' },
  delete:         { scope: 'admin', audit: 'deleteDatabase', http: 'DELETE /v1/database/{name}' },
  erase:          { scope: 'admin', level: KEYS_LEVEL, audit: 'eraseDatabase', http: 'POST /v1/transfers/erase' },
  settings:       { scope: 'read',  repeatable: true, level: SCALE_LEVEL, http: 'GET /v1/database/settings' },
  changeSettings: { scope: 'admin', repeatable: true, changes: true, level: SCALE_LEVEL, audit: 'changeSettings', http: 'POST /v1/database/settings' },
  setReplication: { scope: 'admin', audit: 'setReplication' },
  moveReplica:    { scope: 'operator', level: SCALE_LEVEL, audit: 'moveReplica', http: 'POST /v1/database/move' },
  recover:        { scope: 'admin', long: true, audit: 'recoverDatabase' },

  // A database as a file, which travels in parts.
  export:         { scope: 'read',  leader: true, repeatable: true, long: true, audit: 'exportDatabase', http: 'POST /v1/transfers/export' },
  import:         { scope: 'write', creates: true, repeatable: true, http: 'POST /v1/transfers/import' },
  transfer:       { scope: 'read',  repeatable: true, http: 'GET /v1/transfers/{transfer}' },
  readPart:       { scope: 'read',  repeatable: true, http: 'GET /v1/transfers/{transfer}/{at}' },
  writePart:      { scope: 'write', repeatable: true, http: 'POST /v1/transfers/{transfer}/{at}' },
  endTransfer:    { scope: 'read',  repeatable: true, http: 'DELETE /v1/transfers/{transfer}' },
  jobs:           { scope: 'read',  repeatable: true, level: JOBS_LEVEL, http: 'GET /v1/jobs' },

  // Backups.
  backups:        { scope: 'admin', repeatable: true, http: 'GET /v1/backups' },
  backupsOf:      { scope: 'admin', repeatable: true, http: 'GET /v1/backups/{database}' },
  backup:         { scope: 'admin', repeatable: true, http: 'POST /v1/transfers/backup' },
  previewRestore: { scope: 'admin', repeatable: true, level: JOBS_LEVEL, http: 'GET /v1/backups/{database}/preview' },
  restore:        { scope: 'admin', http: 'POST /v1/transfers/restore' },
  restoreNetwork: { scope: 'operator', repeatable: true, long: true, audit: 'restoreNetwork' },
  reservations:   { scope: 'operator', repeatable: true, changes: true, level: RESERVATIONS_LEVEL },
  checkBackups:   { scope: 'admin', repeatable: true, http: 'POST /v1/transfers/check' },

  // The history, and branches.
  history:        { scope: 'admin', repeatable: true, level: HISTORY_LEVEL, http: 'GET /v1/history/{database}' },
  purgeHistory:   { scope: 'admin', repeatable: true, changes: true, level: HISTORY_LEVEL, audit: 'purgeHistory', http: 'DELETE /v1/history/{database}' },
  shipHistory:    { scope: 'admin', repeatable: true, level: HISTORY_LEVEL },
  branch:         { scope: 'read',  level: HISTORY_LEVEL, http: 'POST /v1/transfers/branch' },
  promote:        { scope: 'admin', level: JOBS_LEVEL, http: 'POST /v1/transfers/promote' },

  // Usage, health and capacity.
  usage:          { scope: 'read',     repeatable: true, level: MONITOR_LEVEL, http: 'GET /v1/database/usage' },
  databases:      { scope: 'read',     repeatable: true, level: MONITOR_LEVEL, http: 'GET /v1/databases' },
  activity:       { scope: 'read',     repeatable: true, level: MONITOR_LEVEL, http: 'GET /v1/activity' },
  overview:       { scope: 'read',     repeatable: true, level: MONITOR_LEVEL, http: 'GET /v1/overview' },
  replicaMap:     { scope: 'read',     repeatable: true, level: MONITOR_LEVEL, http: 'GET /v1/network/map' },
  capacity:       { scope: 'operator', repeatable: true, level: MONITOR_LEVEL },

  // Credentials.
  whoami:         { scope: 'read',  repeatable: true, level: MONITOR_LEVEL, http: 'GET /v1/whoami' },
  createKey:      { scope: 'admin', audit: 'createKey', http: 'POST /v1/keys' },
  createToken:    { scope: 'read',  repeatable: true, level: KEYS_LEVEL, http: 'POST /v1/tokens' },
  listKeys:       { scope: 'admin', repeatable: true, http: 'GET /v1/keys' },
  revokeKey:      { scope: 'admin', audit: 'revokeKey', http: 'DELETE /v1/keys/{id}' },

  // The network.
  networkStatus:  { scope: 'read',     repeatable: true, http: 'GET /v1/network/status' },
  inventory:      { scope: 'operator', repeatable: true },
  invite:         { scope: 'operator', level: JOIN_LEVEL, audit: 'invite' },
  drainNode:      { scope: 'operator', audit: 'drainNode' },
  forgetNode:     { scope: 'operator', audit: 'forgetNode' },
  recoverNetwork: { scope: 'operator', audit: 'recoverNetwork' },
} as const satisfies Readonly<Record<OperationName, OperationTraits>>

/** Names of the operations that have a trait. */
export type OperationsWith<T extends keyof OperationTraits> = {
  readonly [O in OperationName]: (typeof TABLE)[O] extends { readonly [K in T]: unknown } ? O : never
}[OperationName]

/** Names by which the audit log tells of operations. */
export type AuditedOperation = (typeof TABLE)[OperationsWith<'audit'>]['audit']

/** The traits of every operation, by its name. */
export const OPERATIONS: Readonly<Record<OperationName, OperationTraits & { readonly audit?: AuditedOperation }>> =
  TABLE

/** An operation on the rows or the schema of one database. */
export type DataOperation = Extract<Operation, { readonly op: OperationsWith<'leader'> }>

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

/** The level that a node must know to understand an operation. */
export const levelFor = (operation: Operation): number => {
  if (isKeyed(operation)) return IDEMPOTENCY_LEVEL
  if (operation.op === 'watch') return WATCH_LEVEL
  if (operation.op === 'changeSettings') return levelOfSettings(operation)
  if (operation.op === 'create') return Math.max(SIGN_UP_LEVEL, levelOfSettings(operation.settings))
  if ('opening' in operation || isKeyOfNewKind(operation)) return KEYS_LEVEL
  if (operation.op === 'branch' && 'labels' in operation) return SIGN_UP_LEVEL
  if (hasJobId(operation) || 'repeated' in operation || OPERATIONS[operation.op].level === JOBS_LEVEL) return JOBS_LEVEL
  if ('minRows' in operation || (operation.op === 'usage' && 'sort' in operation)) return ANALYSIS_LEVEL
  if (hasSelector(operation)) return SELECTOR_LEVEL
  if (selects(operation) || hasNameWithDigit(operation)) return SCALE_LEVEL
  if ('before' in operation) return HISTORY_LEVEL
  if ('peek' in operation) return MONITOR_LEVEL
  return hasFileSettings(operation) ? FILES_LEVEL : (OPERATIONS[operation.op].level ?? FIRST_LEVEL)
}

/** Whether an operation names a database that {@link beginsWithDigit}. */
export const hasNameWithDigit = (operation: Operation): boolean =>
  ('database' in operation && beginsWithDigit(operation.database)) ||
  ('as' in operation && beginsWithDigit(operation.as)) ||
  (operation.op === 'createKey' && operation.databases?.some(beginsWithDigit) === true)

const isKeyOfNewKind = (operation: Operation): boolean =>
  operation.op === 'createKey' && (operation.name ?? operation.endsWith) !== undefined

const hasJobId = (operation: Operation): boolean => 'job' in operation && operation.job !== undefined

const hasFileSettings = (operation: Operation): boolean =>
  operation.op === 'import' ? Object.keys(importSettingsOf(operation)).length > 0 : 'spreadsheet' in operation

/** The operations whose answers grow with the number of databases. */
const LISTS: ReadonlySet<string> = new Set(['list', 'inventory', 'backups', 'databases', 'replicaMap'])

/** Whether an operation asks for a part of a list. */
export const selects = (operation: Operation): boolean =>
  LISTS.has(operation.op) && Object.keys(selectionOf(operation)).length > 0

/** Whether an operation asks for a list with a filter of level 4. */
export const hasSelector = (operation: Operation): boolean =>
  LISTS.has(operation.op) && SELECTOR_FIELDS.some((field) => field in operation)

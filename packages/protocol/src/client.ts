// The part that the SDK holds in its bundle: nothing here leads to a dependency.

export { fromBase64 } from './encoding/base64.js'
export type { RowsResult } from './encoding/json-rows.js'
export { type JsonRows, valuesOf } from './encoding/json-rows.js'
export { needsApostrophe } from './encoding/spreadsheet.js'
export type { ErrorCode } from './error-codes.js'
export { DbClusterError, type ErrorBody, fromErrorBody, isDbClusterError } from './errors.js'
export { writeJson } from './json.js'
export { LIMITS } from './limits.js'
export type { Logger } from './logger.js'
export { checkAppName, checkDatabaseName } from './names.js'
export type { BackupListRequest } from './operations/backups.js'
export type { Consistency } from './operations/consistency.js'
export type { MoveRequest } from './operations/databases.js'
export type { Operation, OperationName, OperationResults } from './operations/declaration.js'
export { type FieldForm, type FieldTable, OPERATION_FIELDS } from './operations/field-traits.js'
export type { ExportFormat, ImportSettings } from './operations/files.js'
export type { JobFilter } from './operations/jobs.js'
export type { Scope } from './operations/keys.js'
export type { CapacityWish, DatabasePageRequest } from './operations/monitor.js'
export {
  type CapacityBasis,
  type CapacityPlan,
  type CapacityResult,
  type NodeCapacity,
  RESOURCES,
  type Resource,
  type ResourceUse,
  type StoreRequests,
} from './operations/results/capacity.js'
export type { DatabaseStatus } from './operations/results/database-status.js'
export { parsePosition } from './operations/results/history.js'
export { decisiveJob, isJobActive, isJobFailure, type JobInfo, type JobKind } from './operations/results/jobs.js'
export { eachPage, isPattern, type ListFilters, type ListRequest, selectionOf } from './operations/results/lists.js'
export { nodeOfTransfer } from './operations/results/transfer.js'
export {
  type ActivityPeriod,
  DATABASE_FILTERS,
  DATABASE_SORTS,
  type DatabaseSort,
  STATEMENT_SORTS,
  type StatementSort,
} from './operations/results/usage.js'
export { WATCH_PROTOCOL } from './operations/results/watch.js'
export type { StatementResult, WriteResult } from './operations/sql.js'
export { isKeyed, mayChange, mayRepeat, needsLeader, OPERATIONS, timeLimitMs } from './operations/traits.js'
export { Cancellation, type CancelSignal } from './requests/cancellation.js'
export {
  CLIENT_PROTOCOL,
  type ClientRequest,
  type ClientResponse,
  type RawRequest,
  type ResultMeta,
} from './requests/client-protocol.js'
export { importSettingsOf, settingsOfFileName } from './requests/import-settings.js'
export { decodeRawResponse, encodeWithBody, isJsonMessage } from './requests/raw-request.js'
export { isStatementRefusal } from './requests/statement-refusal.js'
export { type NamedSetting, SETTING_ROWS } from './settings/settings.js'
export { effectOf, formatMaxSize, SETTING_KINDS, type Settings, writtenSetting } from './settings/settings-forms.js'
export { checkSqlValue, hasLoneSurrogate, normalizeInteger, type SqlValue } from './values.js'

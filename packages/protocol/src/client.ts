// The part that the SDK holds in its bundle: nothing here leads to a dependency.
export type { BackupInfo, BackupSummary } from './backup-info.js'
export { fromBase64 } from './base64.js'
export { Cancellation, type CancelSignal } from './cancellation.js'
export {
  type CapacityBasis,
  type CapacityPlan,
  type CapacityResult,
  type Headroom,
  type NodeCapacity,
  RESOURCES,
  type Resource,
  type ResourceUse,
  type StoreRequests,
} from './capacity.js'
export { CLIENT_PROTOCOL, type ClientRequest, type ClientResponse, type ResultMeta } from './client-protocol.js'
export type { Consistency } from './consistency.js'
export type {
  DatabaseStatus,
  DatabaseStatusResult,
  ReplicaStatus,
} from './database-status.js'
export type { ErasureReport } from './erasure.js'
export type { ErrorCode } from './error-codes.js'
export { DbClusterError, type ErrorBody, fromErrorBody, isDbClusterError } from './errors.js'
export { type HistoryEntry, type HistoryGap, type HistoryPage, parsePosition } from './history.js'
export { importSettingsOf, settingsOfFileName } from './import-settings.js'
export { decisiveJob, isJobActive, isJobFailure, type JobInfo, type JobKind, type JobList } from './jobs.js'
export { writeJson } from './json.js'
export type { RowsResult } from './json-rows.js'
export { type JsonRows, valuesOf } from './json-rows.js'
export { FIRST_LEVEL } from './levels.js'
export { LIMITS } from './limits.js'
export { eachPage, isPattern, type ListFilters, type ListRequest, type Paged, selectionOf } from './lists.js'
export type { Logger } from './logger.js'
export { checkAppName, checkDatabaseName } from './names.js'
export type { NodeStatus } from './network-status.js'
export type { BackupListRequest, RestorePreview } from './operations/backups.js'
export type { DeleteResult, MoveRequest, SignUp } from './operations/databases.js'
export type { Operation, OperationName, OperationResults, OperationsWith } from './operations/declaration.js'
export { type FieldForm, type FieldTable, levelFor, OPERATION_FIELDS } from './operations/field-traits.js'
export type { ExportFormat, ImportSettings } from './operations/files.js'
export type { JobFilter } from './operations/jobs.js'
export type { KeyInfo, Scope, TokenInfo, WhoamiResult } from './operations/keys.js'
export type { CapacityWish, DatabasePageRequest } from './operations/monitor.js'
export type { BehindResult, SchemaChange, SchemaDiff, SchemaGroup, TableSchema } from './operations/schemas.js'
export type { StatementResult, WriteResult } from './operations/sql.js'
export {
  hasSelector,
  isKeyed,
  isRepeatable,
  mayChange,
  mayRepeat,
  needsLeader,
  OPERATIONS,
  selects,
  timeLimitMs,
} from './operations/traits.js'
export type { NetworkEvent, NodeReplicas, OverviewResult, Problem, ReplicaMap } from './overview.js'
export type { MoveStatus, RepairProgress } from './placement-status.js'
export { FIRST_SETTINGS_LEVEL, type NamedSetting, SETTING_NAMES, SETTING_ROWS } from './settings.js'
export {
  effectOf,
  formatMaxSize,
  SETTING_KINDS,
  type Settings,
  type SettingsChange,
  type SettingsResult,
  writtenSetting,
} from './settings-forms.js'
export { needsApostrophe } from './spreadsheet.js'
export { isStatementRefusal } from './statement-refusal.js'
export type { Reached } from './transfer.js'
export { type ImportReport, nodeOfTransfer, type TransferStatus } from './transfer.js'
export {
  type ActivityPeriod,
  type ActivityPoint,
  type ActivityResult,
  DATABASE_FILTERS,
  DATABASE_SORTS,
  type DatabaseFilter,
  type DatabasePage,
  type DatabaseSort,
  type DatabaseSummary,
  STATEMENT_SORTS,
  type StatementSort,
  type StatementUsage,
  type UsageCounts,
  type UsageResult,
} from './usage.js'
export { checkSqlValue, fromJsonValue, hasLoneSurrogate, normalizeInteger, type SqlValue } from './values.js'
export { WATCH_PROTOCOL } from './watch.js'

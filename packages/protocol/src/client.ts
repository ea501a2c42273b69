// The part that the SDK holds in its bundle: nothing here leads to a dependency.
export type { BackupInfo, BackupSummary } from './backup-info.js'
export type { BackupListRequest, RestorePreview } from './backup-operations.js'
export { fromBase64 } from './base64.js'
export { Cancellation, type CancelSignal } from './cancellation.js'
export {
  type CapacityBasis,
  type CapacityPlan,
  type CapacityResult,
  type CapacityWish,
  type Headroom,
  type NodeCapacity,
  RESOURCES,
  type Resource,
  type ResourceUse,
  type StoreRequests,
} from './capacity.js'
export {
  CLIENT_PROTOCOL,
  type ClientRequest,
  type ClientResponse,
  type Operation,
  type OperationName,
  type OperationResults,
  type ResultMeta,
  type StatementResult,
  type TableSchema,
  type WriteResult,
} from './client-protocol.js'
export type { Consistency } from './consistency.js'
export type { DeleteResult, KeyInfo, Scope, TokenInfo, WhoamiResult } from './credential-info.js'
export type {
  DatabaseStatus,
  DatabaseStatusResult,
  ReplicaStatus,
} from './database-status.js'
export type { ErasureReport } from './erasure.js'
export type { ErrorCode } from './error-codes.js'
export { DbClusterError, type ErrorBody, fromErrorBody, isDbClusterError } from './errors.js'
export { type HistoryEntry, type HistoryGap, type HistoryPage, parsePosition } from './history.js'
export {
  decisiveJob,
  isJobActive,
  isJobFailure,
  type JobFilter,
  type JobInfo,
  type JobKind,
  type JobList,
} from './jobs.js'
export { writeJson } from './json.js'
export type { RowsResult } from './json-rows.js'
export { type JsonRows, valuesOf } from './json-rows.js'
export { FIRST_LEVEL } from './levels.js'
export { LIMITS } from './limits.js'
export { eachPage, isPattern, type ListFilters, type ListRequest, type Paged, selectionOf } from './lists.js'
export type { Logger } from './logger.js'
export { checkAppName, checkDatabaseName } from './names.js'
export type { NodeStatus } from './network-status.js'
export {
  hasSelector,
  isKeyed,
  isRepeatable,
  levelFor,
  mayChange,
  mayRepeat,
  needsLeader,
  OPERATIONS,
  type OperationsWith,
  selects,
  timeLimitMs,
} from './operations.js'
export type { NetworkEvent, NodeReplicas, OverviewResult, Problem, ReplicaMap } from './overview.js'
export type { MoveRequest, MoveStatus, RepairProgress } from './placement-status.js'
export type { SchemaChange, SchemaDiff } from './schema-diff.js'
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
export type { SignUp } from './sign-up.js'
export { needsApostrophe } from './spreadsheet.js'
export { isStatementRefusal } from './statement-refusal.js'
export type { Reached } from './transfer.js'
export {
  type ExportFormat,
  type ImportReport,
  type ImportSettings,
  importSettingsOf,
  nodeOfTransfer,
  settingsOfFileName,
  type TransferStatus,
} from './transfer.js'
export {
  type ActivityPeriod,
  type ActivityPoint,
  type ActivityResult,
  DATABASE_FILTERS,
  DATABASE_SORTS,
  type DatabaseFilter,
  type DatabasePage,
  type DatabasePageRequest,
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

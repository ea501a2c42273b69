export { fromBase64, toBase64 } from './encoding/base64.js'
export { type Checker, createChecker, decodeMessage, encodeMessage } from './encoding/codec.js'
export type { RowsResult, ValueFormat } from './encoding/json-rows.js'
export { type JsonRows, valuesOf } from './encoding/json-rows.js'
export { endOfString, parseJsonExactly, tagLongIntegers } from './encoding/parse-json.js'
export { isFormula, needsApostrophe } from './encoding/spreadsheet.js'
export { ERROR_CODES, type ErrorCode, errorTraits } from './error-codes.js'
export {
  DbClusterError,
  type ErrorBody,
  fromErrorBody,
  isDbClusterError,
  toDbClusterError,
  toErrorBody,
} from './errors.js'
export { RawJson, writeJson } from './json.js'
export {
  announceVersion,
  FIRST_LEVEL,
  LEVEL,
  LIFE_END_LEVEL,
  LOG_END_LEVEL,
  NARROW_POSITION_LEVEL,
  OLDEST_LEVEL,
  readVersion,
  SHARED_LOG_LEVEL,
  UNCOMPARED_LEVEL,
  UPGRADE_ADVICE,
  versionTooOld,
} from './levels.js'
export { LIMITS } from './limits.js'
export type { LogFields, Logger } from './logger.js'
export type { CopyPlan } from './messages/copy.js'
export type { Accepted, DeclineReason } from './messages/creation.js'
export {
  createNodeMessageChecker,
  FORWARD_PROTOCOL,
  METADATA_TOPIC,
  NODE_PROTOCOL,
  type NodeMessage,
  type NodeMessageOf,
  NodeMessageSchema,
  type NodeMessageType,
} from './messages/index.js'
export type { StopRecord } from './messages/life.js'
export type { AcceptorEntry, AcceptorMemory } from './messages/roster.js'
export {
  checkAppName,
  checkDatabaseName,
  finalName,
  internalName,
  isInternalName,
  NODE_NAME_PATTERN,
  ONLY_DATABASE,
  splitInternalName,
  successorName,
} from './names.js'
export { isStatementFailure } from './operations/across.js'
export type {
  Reservations,
  ReservationsChange,
  RestoredNetwork,
  RestorePreview,
} from './operations/backups.js'
export { CONSISTENCIES, type Consistency } from './operations/consistency.js'
export type { CreateResult, DeleteResult, MoveRequest, RecoveryResult, SignUp } from './operations/databases.js'
export type {
  CreateOperation,
  DataOperation,
  DiffOperation,
  JobsOperation,
  MonitorOperation,
  MonitorResults,
  Operation,
  OperationName,
  OperationResults,
  OperationsWith,
  OperationTraits,
  OutcomeOperation,
  WatchOperation,
} from './operations/declaration.js'
export { type FieldForm, type FieldTable, levelFor, OPERATION_FIELDS } from './operations/field-traits.js'
export type { ExportFormat, ImportFormat, ImportSettings } from './operations/files.js'
export type { HistoryRequest, Moment } from './operations/history.js'
export type { JobFilter } from './operations/jobs.js'
export type { KeyInfo, Scope, TokenInfo, WhoamiResult } from './operations/keys.js'
export type { CapacityWish, DatabasePageRequest } from './operations/monitor.js'
export type { InviteResult, JoinRole } from './operations/network.js'
export {
  type BackupFailure,
  type BackupInfo,
  type BackupSummary,
  type CopyPosition,
  chooseBackup,
  type DamagedBackup,
} from './operations/results/backup-info.js'
export {
  type CapacityBasis,
  type CapacityPlan,
  type CapacityResult,
  type Headroom,
  type NodeCapacity,
  nearlyFullBelow,
  RESOURCES,
  type Resource,
  type ResourceUse,
  type StoreRequests,
} from './operations/results/capacity.js'
export type {
  DatabaseOverview,
  DatabaseStatus,
  DatabaseStatusResult,
  InventoryResult,
  ReplicaActivity,
  ReplicaStatus,
} from './operations/results/database-status.js'
export type { ErasureReport } from './operations/results/erasure.js'
export {
  compareHistoryPositions,
  type EntryOutcome,
  formatPosition,
  type HistoryEntry,
  type HistoryGap,
  type HistoryPage,
  type HistoryPosition,
  type HistoryRecord,
  type HistoryWrite,
  type LogEntry,
  type LogRead,
  parsePosition,
  SET_BACK_STEP,
  setBacksOf,
} from './operations/results/history.js'
export {
  decisiveJob,
  isJobActive,
  isJobFailure,
  JOB_ID_PATTERN,
  JOB_KINDS,
  JOB_STATES,
  type JobInfo,
  type JobKind,
  type JobList,
} from './operations/results/jobs.js'
export {
  eachPage,
  isPattern,
  LISTED_STATUSES,
  type ListFilters,
  type ListRequest,
  type Paged,
  parseLabelFilters,
  RESTORED_LABEL,
  selectionOf,
} from './operations/results/lists.js'
export type { NetworkStatus, NodeStatus } from './operations/results/network-status.js'
export { nodeLabel } from './operations/results/node-label.js'
export type { NetworkEvent, OverviewResult, Problem, ReplicaMap } from './operations/results/overview.js'
export type { MoveStatus, RepairProgress } from './operations/results/placement-status.js'
export type {
  DamagedDatabase,
  DamageRepair,
  NodeScrub,
  RequestedScrub,
  ScrubStatus,
} from './operations/results/scrub.js'
export {
  type ImportReport,
  jobOfTransfer,
  nodeOfTransfer,
  type OrphanRows,
  type TransferStatus,
  transferId,
} from './operations/results/transfer.js'
export {
  type ActivityPeriod,
  type ActivityPoint,
  type DatabaseFilter,
  type DatabasePage,
  type DatabaseSort,
  type DatabaseSummary,
  STATEMENT_SORTS,
  type StatementSort,
  type StatementUsage,
  type UsageCounts,
  type UsageResult,
} from './operations/results/usage.js'
export { DATA_VERSION_PROTOCOL, WATCH_PROTOCOL, type WatchChange } from './operations/results/watch.js'
export type { SchemaChange, SchemaDiff, SchemaGroup, TableSchema } from './operations/schemas.js'
export type { InteractResult, OutcomeResult, Statement, StatementResult, WriteResult } from './operations/sql.js'
export {
  isDataOperation,
  isKeyed,
  type KeyedOperation,
  mayChange,
  needsLeader,
  OPERATIONS,
  selects,
  timeLimitMs,
} from './operations/traits.js'
export {
  COPY_PIECE_BYTES,
  type CopyPiece,
  CopyPieceSchema,
  FETCHED_SEED_MAX_BYTES,
  FILE_PROTOCOL,
  type FileRequest,
  FileRequestSchema,
  type PieceRequest,
} from './peers/file-requests.js'
export { HISTORY_FILL_PROTOCOL, type HistoryFill, HistoryFillSchema } from './peers/history-fill.js'
export {
  HISTORY_REPORT_PROTOCOL,
  HISTORY_REPORTS_MAX,
  type HistoryGrowth,
  type HistoryReport,
  HistoryReportsSchema,
  type StoredImage,
} from './peers/history-reports.js'
export {
  LEASE_PACKET_MESSAGES,
  type LeasePacket,
  LeasePacketSchema,
  STANDING_LEASE_PROTOCOL,
} from './peers/leases.js'
export { LOG_END_PROTOCOL, LogEndAnswerSchema, LogEndQuestionSchema } from './peers/log-end-question.js'
export { MEMBERS_PROTOCOL, type MemberList, MemberListSchema } from './peers/member-list.js'
export { PAGE_LOG_PROTOCOL, type PageLogOffer, PageLogRequestSchema } from './peers/page-log-requests.js'
export {
  QUARANTINE_PROTOCOL,
  QUARANTINE_QUESTION_MAX,
  type QuarantinedReplicas,
  QuarantinedReplicasSchema,
} from './peers/quarantine-question.js'
export { RAFT_REPORT_PROTOCOL, type RaftPacket, RaftPacketSchema, type RaftReport } from './peers/raft-reports.js'
export {
  SHARED_LOG_LIMITS,
  SHARED_LOG_PROTOCOL,
  SHARED_LOG_REQUEST_PROTOCOL,
  type SharedLogPacket,
  SharedLogPacketSchema,
  type SharedLogRequest,
  SharedLogRequestSchema,
} from './peers/shared-log.js'
export {
  SLEEPERS_PROTOCOL,
  SleeperRequestSchema,
  type SleeperShare,
  type SleepQuestions,
  UNSURE_OF_SLEEP,
} from './peers/sleeper-requests.js'
export { DataVersionRequestSchema } from './peers/watch-schema.js'
export { type Ballot, compareBallots, compareText, ZERO_BALLOT } from './records/ballot.js'
export type { VectorClock } from './records/clock-schema.js'
export { BRANCH_POINTS_MAX } from './records/copy-sources.js'
export {
  AWAITED_LIFE,
  type FindDatabase,
  hasLifeEnded,
  isOfLife,
  type LifeMark,
  lifeIdOf,
  lifeOf,
  presentLifeOf,
  stateOfKeyLife,
} from './records/database-life.js'
export { databasesOfKey, hasKeyEnded, idOfKey, recordOfKey } from './records/key-life.js'
export { type KeyGrant, type KeyRecord, KeyRecordSchema } from './records/key-record.js'
export type { ReplicaMove } from './records/placement-records.js'
export {
  type DatabaseRecord,
  type Decree,
  type MetadataRecord,
  type NodeInfo,
  type NodeRecord,
  type Placement,
  RecordSchema,
  type ReplicaAssignment,
  type ReplicaState,
  recordKey,
  type Stamped,
} from './records/records.js'
export type { ContentHash } from './records/replica-findings.js'
export type { Roster, RosterMember } from './records/roster-record.js'
export { EMPTY_HASH, lacksMigration, readStamp, type StampRecord } from './records/schema-stamp.js'
export type { SettingEntry, SettingsRecord, SettingValue, SettingValues } from './records/settings-record.js'
export { SettingValuesSchema } from './records/settings-record.js'
export { SYNC_FRAME_BYTES, SYNC_PAGE_BYTES, SYNC_PART_PAGES, type SyncClaim, type SyncMark } from './records/sync.js'
export type { AuditAction, AuditEntry, AuditLog } from './requests/audit.js'
export { Cancellation, type CancelSignal } from './requests/cancellation.js'
export type { RateState, RawRequest } from './requests/client-protocol.js'
export {
  CLIENT_PROTOCOL,
  type ClientRequest,
  type ClientResponse,
  type ResultMeta,
} from './requests/client-protocol.js'
export {
  ClientRequestSchema,
  JoinRoleSchema,
  RawClientHeadSchema,
  type RawHead,
} from './requests/client-protocol-schema.js'
export {
  type ForwardRequest,
  ForwardRequestSchema,
  type NarrowRights,
  type Principal,
  RawForwardHeadSchema,
} from './requests/forward.js'
export { importSettingsOf, settingsOfFileName } from './requests/import-settings.js'
export { commitInSteps } from './requests/open-transactions.js'
export {
  decodeRawResponse,
  decodeWithBody,
  encodeWithBody,
  isJsonMessage,
  isRawResult,
  RAW_MAX_CHARS,
  type RawForms,
  type RawResult,
} from './requests/raw-request.js'
export { checkArgumentCount, checkStatementCount } from './requests/statement-count.js'
export { isStatementRefusal } from './requests/statement-refusal.js'
export { streamStopped, tooManyStreams } from './requests/stream-errors.js'
export {
  type Heir,
  type NamedSetting,
  SETTING_NAMES,
  SETTING_ROWS,
  SETTINGS,
  type Setting,
} from './settings/settings.js'
export type { DatabaseSettings, Settings, SettingsChange, SettingsResult } from './settings/settings-forms.js'
export { effectOf, SETTING_KINDS, writtenSetting } from './settings/settings-forms.js'
export {
  BYTES_PATTERN,
  DURATION_MAX_MS,
  DURATION_PATTERN,
  formatDuration,
  formatSize,
  parseBytes,
  parseDuration,
} from './settings/units.js'
export { isSharedLog, isVoterOfLog, SHARED_LOG_PREFIX, SHARED_LOG_SIZES, sharedLogName } from './shared-log-names.js'
export {
  asReal,
  checkSqlValue,
  fromJsonArgument,
  fromJsonValue,
  hasLoneSurrogate,
  isInt64,
  isWhole,
  isWholeReal,
  normalizeInteger,
  type SqlArgs,
  type SqlArgument,
  type SqlValue,
  type TypedArgs,
  toJsonValue,
  type WholeReal,
} from './values.js'

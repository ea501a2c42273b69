export {
  type ActivityPeriod,
  type BackupListRequest,
  type Consistency,
  type DatabasePageRequest,
  type DatabaseStatus,
  DbClusterError,
  type ErrorCode,
  type ExportFormat,
  type ImportSettings,
  isDbClusterError,
  type JobFilter,
  type JobKind,
  type ListFilters,
  type ListRequest,
  type MoveRequest,
  type Operation,
  type OperationName,
  type OperationResults,
  type ResultMeta,
  type SqlValue,
  type StatementSort,
} from '@dbcluster/protocol/client'
export type {
  ActivityPoint,
  ActivityResult,
  BackupInfo,
  BackupSummary,
  BehindResult,
  DamagedDatabase,
  DamageRepair,
  DatabasePage,
  DatabaseStatusResult,
  DatabaseSummary,
  DeleteResult,
  ErasureReport,
  HistoryEntry,
  HistoryGap,
  HistoryPage,
  JobInfo,
  JobList,
  JobStatus,
  KeyInfo,
  MoveStatus,
  NetworkEvent,
  NodeReplicas,
  NodeScrub,
  NodeStatus,
  OverviewResult,
  Problem,
  Reached,
  RepairProgress,
  ReplicaMap,
  ReplicaStatus,
  RequestedScrub,
  RestorePreview,
  SchemaChange,
  SchemaDiff,
  ScrubStatus,
  Settings,
  SettingsChange,
  SettingsResult,
  StatementUsage,
  TableSchema,
  TokenInfo,
  UsageResult,
  WhoamiResult,
} from '../generated/operations.js'
export type { ChangeFeed, ChangePage, ChangesOptions, DatabaseChange } from './across/change-feed.js'
export type { AcrossOptions, AcrossResult } from './across/query-across.js'
export type { CallOptions } from './caller.js'
export { type Client, createClientOver, type ImportOptions, type OpenOptions } from './client.js'
export {
  type ClientInit,
  type CredentialInit,
  createClient,
  type HttpClientInit,
  type Libp2pClientInit,
  type TokenSource,
} from './create-client.js'
export type {
  Database,
  TransactionResult,
} from './database.js'
export type {
  BranchOptions,
  ExportOptions,
  HistoryOptions,
  PeekOptions,
  PromoteOptions,
  QueryOptions,
  TransactionOptions,
  UsageOptions,
  WriteOptions,
} from './database-options.js'
export type { DatabaseDeletion, EraseResult } from './deletion.js'
export { createHttpTransport, type HttpTransportInit } from './http/transport.js'
export type { ClientBackups, RestoreOptions } from './jobs/backups.js'
export type { ClientJobs } from './jobs/jobs.js'
export type { FileSource } from './jobs/parts-of.js'
export type { BackupOptions, JobOptions } from './jobs/run-job.js'
export type { ImportResult } from './jobs/send-import.js'
export type { ClientKeys, ClientTokens, CreatedKey, KeyOptions, TokenOptions } from './keys.js'
export type { DatabaseList, ListPage } from './lists.js'
export type { MigrationRules, MigrationStatus } from './migrations/compare.js'
export type { Migration, MigrationsInput } from './migrations/migration-sources.js'
export { type MigrateOptions, type MigrateResult, type Migrations, prepareMigrations } from './migrations/migrations.js'
export type { PreparedMigration } from './migrations/prepare-migration.js'
export type { MomentOptions } from './moment.js'
export type { Libp2pTransportInit } from './peer-options.js'
export type { BatchOutcome, ExecuteResult, QueryResult, Row, StatementOutcome } from './results.js'
export type { ClientScrub } from './scrub.js'
export type { CreatedDatabase, CreateOptions } from './sign-up.js'
export { type SqlFragment, type SqlInterpolation, sql } from './sql.js'
export type { SqlInput, SqlInputArgs } from './sql-values.js'
export type { StatementInput } from './statements.js'
export type { BeginOptions, Transaction } from './transaction.js'
export type {
  OperationOf,
  Transport,
  TransportAnswer,
  TransportCallOptions,
  TransportStatus,
} from './transport.js'
export type { Watch, WatchOptions, WatchResult } from './watch.js'

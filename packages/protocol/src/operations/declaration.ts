import type { AcrossOperations } from './across.js'
import type { BackupOperations } from './backups.js'
import type { DatabaseOperations } from './databases.js'
import type { FileOperations } from './files.js'
import type { HistoryOperations } from './history.js'
import type { JobOperations } from './jobs.js'
import type { KeyOperations, Scope } from './keys.js'
import type { MonitorOperations } from './monitor.js'
import type { NetworkOperations } from './network.js'
import type { SchemaOperations } from './schemas.js'
import type { SqlOperations } from './sql.js'

/**
 * Everything that a client can request from a node. Each operation is declared once, with its `traits`, `input` and `output`.
 * `pnpm generate` derives the validators, the HTTP API and the SDK's tables from these types. README.md explains the tags.
 */
export interface Declarations
  extends SqlOperations,
    SchemaOperations,
    AcrossOperations,
    DatabaseOperations,
    MonitorOperations,
    KeyOperations,
    JobOperations,
    FileOperations,
    BackupOperations,
    HistoryOperations,
    NetworkOperations {}

/** What an operation needs, and what may be done with it. What is absent is not so. */
export interface OperationTraits {
  /** What the credential must allow; `operator`: only who holds the cluster key may do it. */
  readonly scope: Scope | 'operator'
  /** If its statements change nothing, the scope `read` is enough. */
  readonly readersToo?: true
  /** A narrow token may use it, within its scope and its tables. */
  readonly narrow?: true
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

/** The name of an operation. */
export type OperationName = keyof Declarations

/** The name of an operation in `op`, with its input. `database` is the name as the app knows it, or `ONLY_DATABASE`. */
export type Operation = { [O in OperationName]: { readonly [F in keyof Sent<O>]: Sent<O>[F] } }[OperationName]
type Sent<O extends OperationName> = { op: O } & Declarations[O]['input']

/** The result of each operation, by name. */
export interface OperationResults extends Outputs {}
type Outputs = { readonly [O in OperationName]: Declarations[O]['output'] }

/** Names of the operations that have a trait. */
export type OperationsWith<T extends keyof OperationTraits> = {
  [O in OperationName]: T extends keyof Declarations[O]['traits'] ? O : never
}[OperationName]

/** The names of operations in the audit log. */
export type AuditedOperation = Declarations[OperationsWith<'audit'>]['traits']['audit']

/** An operation on the rows or the schema of one database. */
export type DataOperation = Extract<Operation, { op: OperationsWith<'leader'> }>
/** A sign-up. */
export type CreateOperation = Extract<Operation, { op: 'create' }>
/** A comparison of two schemas. */
export type DiffOperation = Extract<Operation, { op: 'diff' }>
/** A request for the list of jobs. */
export type JobsOperation = Extract<Operation, { op: 'jobs' }>
/** A request for the outcome of an open transaction. */
export type OutcomeOperation = Extract<Operation, { op: 'outcome' }>
/** One step of a live query. */
export type WatchOperation = Extract<Operation, { op: 'watch' }>
/** A request about usage, health or capacity. */
export type MonitorOperation = Extract<Operation, { op: keyof MonitorOperations }>
/** The result of each {@link MonitorOperation}, by name. */
export interface MonitorResults extends Pick<OperationResults, keyof MonitorOperations> {}

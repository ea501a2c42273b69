import type { BackupOperation, BackupResults } from './backup-operations.js'
import type { Consistency } from './consistency.js'
import type { DeleteResult, KeysOperation, KeysResults, RateState, WhoamiResult } from './credential-info.js'
import type { DatabaseStatusResult, InventoryResult } from './database-status.js'
import type { DeletionOperation } from './erasure.js'
import type { ErrorBody } from './errors.js'
import type { HistoryOperation, HistoryResults } from './history.js'
import type { JobKind, JobList, JobRequest, JobsOperation } from './jobs.js'
import type { RowsResult } from './json-rows.js'
import type { ListRequest, Paged } from './lists.js'
import type { MonitorOperation, MonitorResults } from './monitor-operations.js'
import type { InviteResult, JoinRole, NetworkStatus } from './network-status.js'
import type { OutcomeOperation, OutcomeResult } from './outcome.js'
import type { MoveRequest, MoveStatus } from './placement-status.js'
import type { RecoveryResult } from './recovery-result.js'
import type { DiffOperation, SchemaDiff } from './schema-diff.js'
import type { SettingsOperation, SettingsResults } from './settings-forms.js'
import type { CreateOperation, CreateResult } from './sign-up.js'
import type { ExportFormat, SentImportSettings, TransferStatus } from './transfer.js'
import type { SqlArgs } from './values.js'
import type { WatchOperation, WatchResult } from './watch.js'

/** libp2p protocol on which applications and gateways speak to nodes. */
export const CLIENT_PROTOCOL = '/dbcluster/client/1'

/** One statement; `args` are positional, or by name. */
export interface Statement {
  readonly sql: string
  readonly args?: SqlArgs
  /** In a transaction: a read whose first value must be true, or everything is rolled back. */
  readonly assert?: boolean
  /** Whether `types` and `reals` are wanted with the rows. @default false */
  readonly types?: boolean
}

/** A statement as it travels: a schema cannot tell bytes and bigints, so its values are yet to be checked. */
type SentStatement = Omit<Statement, 'args'> & { readonly args?: unknown[] | Record<string, unknown> }

/** Whether rows are wanted as arrays alone, or as objects too. */
export type JsonForm = 'arrays' | 'arraysAndObjects'

/** What an application can ask of a node; `database` is the name as the app knows it, or {@link ONLY_DATABASE}. */
export type Operation = WithJobId<PlainOperation>
type WithJobId<O> = O extends { readonly op: JobKind } ? O & JobRequest : O
type PlainOperation =
  | { readonly op: 'open'; readonly database: string }
  | {
      readonly op: 'query'
      readonly database: string
      readonly statement: SentStatement
      readonly consistency?: Consistency
      /** Rows may come as {@link JsonRows}, for somebody who passes them on as JSON or reads them late. @default values */
      readonly json?: JsonForm
      /** Only look: the read creates no database, wakes none, keeps none awake, and does not count as usage. @default false */
      readonly peek?: boolean
    }
  | {
      readonly op: 'execute'
      readonly database: string
      readonly statement: SentStatement
      /** Requests with this key are applied once within `LIMITS.idempotencyKeyMs`. Needs level 4. */
      readonly idempotencyKey?: string
    }
  | { readonly op: 'batch'; readonly database: string; readonly statements: SentStatement[] }
  | {
      readonly op: 'transaction'
      readonly database: string
      readonly statements: SentStatement[]
      /** A statement that fails is no failure of the request: the result tells what those before it gave, and why it failed. */
      readonly reportsFailure?: boolean
      /** Whether foreign keys count. @default true, where the database has them */
      readonly foreignKeys?: boolean
      /** As for `execute`. */
      readonly idempotencyKey?: string
    }
  /**
   * Runs statements up to the first that fails, in a transaction that stays open between requests. SAVEPOINT, RELEASE and
   * ROLLBACK TO are statements too. What a failed one did is undone, and the transaction goes on.
   */
  | {
      readonly op: 'interact'
      readonly database: string
      /** What the last answer named it. Absent: begins one. */
      readonly transaction?: string
      /**
       * Whether a new transaction waits until no other one writes, as after BEGIN IMMEDIATE. With `transaction`, `false` announces that
       * an empty commit follows: `commitInSteps` needs a mark that earlier releases accept and ignore.
       * @default false
       */
      readonly immediate?: boolean
      /** Whether foreign keys count in a new transaction. Needs level 3. @default true, where the database has them */
      readonly foreignKeys?: boolean
      readonly statements: SentStatement[]
      /** What to do when all statements have succeeded. @default the transaction stays open */
      readonly end?: 'commit' | 'rollback'
    }
  | OutcomeOperation
  | { readonly op: 'schema'; readonly database: string; readonly peek?: boolean }
  | { readonly op: 'createTable'; readonly database: string; readonly schema: string }
  | { readonly op: 'dropTable'; readonly database: string; readonly table: string }
  | ({ readonly op: 'list' } & ListRequest)
  | { readonly op: 'status'; readonly database: string }
  | { readonly op: 'hibernate'; readonly database: string }
  | { readonly op: 'wake'; readonly database: string }
  | DeletionOperation
  | { readonly op: 'networkStatus' }
  /** Every database with its health, size and activity; of all apps, or of one. For operators. Only nodes send `names`. */
  | ({ readonly op: 'inventory'; readonly app?: string; readonly names?: string[] } & ListRequest)
  /** Where the database's replicas are reached, leader first; lets a client go there directly. */
  | { readonly op: 'locate'; readonly database: string }
  /** Changes how many replicas the database has. */
  | { readonly op: 'setReplication'; readonly database: string; readonly replicationFactor: number }
  | (MoveRequest & { readonly op: 'moveReplica'; readonly database: string })
  /** What is left of a database that lost its majority; with its name as `confirm`, it goes on from the best replica. */
  | { readonly op: 'recover'; readonly database: string; readonly confirm?: string }
  | BackupOperation
  | CreateOperation
  | DiffOperation
  | HistoryOperation
  | JobsOperation
  | KeysOperation
  | MonitorOperation
  | SettingsOperation
  | WatchOperation
  | { readonly op: 'whoami' }
  /** Lets one machine join through this node; for operators. `hash` is that of the secret, in the form of an API key's. */
  | { readonly op: 'invite'; readonly role: JoinRole; readonly hash: string }
  /** Moves a node's replicas away and places none there, or no longer; for operators. */
  | { readonly op: 'drainNode'; readonly peerId: string; readonly on: boolean }
  /** Strikes a node that is down off the roster, for good; for operators. */
  | { readonly op: 'forgetNode'; readonly peerId: string }
  /** Lets the network go on from this node after the loss of a majority of the nodes; for operators. */
  | { readonly op: 'recoverNetwork' }
  /** Makes a file of what the database holds now. {@link TransferStatus} tells when its parts can be read. */
  | {
      readonly op: 'export'
      readonly database: string
      readonly format: ExportFormat
      readonly table?: string
      /** CSV in which a spreadsheet keeps each text as a text. */
      readonly spreadsheet?: boolean
    }
  /** Makes a database from a file, whose parts come next. */
  | (SentImportSettings & {
      readonly op: 'import'
      readonly database: string
      /** The file takes the place of the database of this name. Absent or false: there is none, or it has no tables. */
      readonly replace?: boolean
      /** Size of the file, where it is known: one that is too large is refused before it is sent. */
      readonly bytes?: number
    })
  /** How far a transfer is. Answers when it can go on, or after a second. */
  | { readonly op: 'transfer'; readonly transfer: string }
  /** The part of a file that begins at this byte: `LIMITS.partBytes`, or what is left. */
  | { readonly op: 'readPart'; readonly transfer: string; readonly at: number }
  /** A part of the file to import. The first part that is shorter than `LIMITS.partBytes`, or empty, is the last. */
  | { readonly op: 'writePart'; readonly transfer: string; readonly at: number; readonly bytes: Uint8Array }
  /** Ends a transfer, wherever it is, and deletes its file. */
  | { readonly op: 'endTransfer'; readonly transfer: string }

/** One request of an application, a frame on {@link CLIENT_PROTOCOL}. `ClientRequestSchema` checks it. */
export interface ClientRequest {
  /** API key or JWT; the app comes from it, never from the request. */
  readonly credential?: string
  readonly requestId: string
  /** What is left of the caller's patience; relative, never a wall-clock time. */
  readonly timeoutMs: number
  readonly operation: Operation
}

/** How a request was served. */
export interface ResultMeta {
  /** Peer id of the node whose replica answered. */
  readonly servedBy: string
  /** Time inside the nodes. */
  readonly durationMs: number
  readonly consistency?: Consistency
  readonly attempts?: number
  /** Present when the database had to be woken first. */
  readonly wokeMs?: number
  /** Present where the node limits the credential's rate. */
  readonly rate?: RateState
}

/** Result of a write. `rowsAffected` is 0 for DDL; `lastInsertId` is 0 unless this statement inserted. */
export interface WriteResult extends Partial<RowsResult> {
  readonly rowsAffected: number
  readonly lastInsertId: number | bigint
}

/** Part of the result of a write with an idempotency key. */
export interface Replayed {
  /** An earlier request with this key has applied the write, and these are its counts. */
  readonly replayed?: true
}

/** What a request of an open transaction did. */
export interface InteractResult {
  /** Its name in the next request, another one each time. Absent: it has ended. */
  readonly transaction?: string
  /** Of the statements that succeeded. */
  readonly results: readonly WriteResult[]
  /** Why the next one failed, or the commit if there is no next one. */
  readonly failure?: ErrorBody
}

export type StatementResult = WriteResult | { readonly error: ErrorBody }

/** One table of a schema. */
export interface TableSchema {
  readonly name: string
  readonly columns: readonly string[]
  /** The `CREATE` text. */
  readonly sql: string
  readonly type: 'table' | 'view'
}

/** Result of each operation, by name. */
export interface OperationResults extends BackupResults, HistoryResults, KeysResults, MonitorResults, SettingsResults {
  readonly create: CreateResult
  readonly open: { readonly created: boolean; readonly clusterId: string }
  /** {@link JsonRows} where the operation allows that. `valuesOf` takes both. */
  readonly query: RowsResult
  readonly watch: WatchResult
  readonly execute: WriteResult & Replayed
  readonly batch: { readonly results: readonly StatementResult[] }
  /** `failure` only where the request wants it reported. Then nothing was applied. */
  readonly transaction: { readonly results: readonly WriteResult[]; readonly failure?: ErrorBody } & Replayed
  readonly interact: InteractResult
  readonly outcome: OutcomeResult
  readonly schema: { readonly tables: readonly TableSchema[] }
  readonly diff: SchemaDiff
  readonly createTable: WriteResult
  readonly dropTable: WriteResult
  readonly list: Paged & { readonly databases: readonly string[] }
  readonly status: DatabaseStatusResult
  readonly hibernate: DatabaseStatusResult
  readonly wake: DatabaseStatusResult
  readonly delete: DeleteResult
  readonly erase: TransferStatus
  readonly networkStatus: NetworkStatus
  readonly inventory: InventoryResult
  readonly locate: {
    readonly replicas: readonly { readonly peerId: string; readonly multiaddrs: readonly string[] }[]
    /**
     * Told to other nodes by the one that leads: up to where it has applied the log, and of which history of which cluster. All that was
     * acknowledged before the question is in there.
     */
    readonly applied?: { readonly clusterId: string; readonly recovery: number; readonly index: number }
  }
  readonly setReplication: { readonly database: string; readonly replication_factor: number }
  readonly moveReplica: MoveStatus
  readonly recover: RecoveryResult
  readonly invite: InviteResult
  readonly drainNode: { readonly peer_id: string; readonly draining: boolean; readonly databases: number }
  readonly forgetNode: { readonly peer_id: string; readonly members: number }
  readonly recoverNetwork: { readonly members: number }
  readonly export: TransferStatus
  readonly import: TransferStatus
  readonly transfer: TransferStatus
  readonly readPart: { readonly bytes: Uint8Array }
  readonly writePart: { readonly received: true }
  readonly endTransfer: { readonly ended: true }
  readonly jobs: JobList
  readonly whoami: WhoamiResult
}

export type OperationName = Operation['op']

/** The answer to one request. */
export type ClientResponse =
  | { readonly ok: true; readonly result: unknown; readonly meta: ResultMeta }
  | { readonly ok: false; readonly error: ErrorBody }

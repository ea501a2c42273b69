import type {
  DatabaseRecord,
  DbClusterError,
  Decree,
  KeyGrant,
  KeyRecord,
  SettingValue,
  SettingValues,
  SyncMark,
} from '@dbcluster/protocol'
import type { Verification } from './replica/integrity.js'

/** The fields that a `seed` request passes on to the decree of its database. */
export const CARRIED_FIELDS = [
  'settings',
  'signUp',
  'stamp',
  'template',
  'templateGeneration',
  'earlierEndMs',
  'branchPoints',
  'ancestors',
] as const
/** One of {@link CARRIED_FIELDS}. */
export type CarriedField = (typeof CARRIED_FIELDS)[number]

/** A log of pages that wants the next generation. */
interface SyncClaimRequest {
  readonly log: string
  readonly seed: number
  /** The claims that the backup store remembers. */
  readonly marks?: readonly SyncMark[]
}

/** One database, by its internal name. */
interface Named {
  readonly name: string
}

/** A usable database, and whether this request created it. */
export interface EnsuredDatabase {
  readonly record: DatabaseRecord
  readonly created: boolean
}

/** A request to seal a database, which stops its writes so that a seed can replace it. */
export interface DueSeal {
  /** The database to seal. */
  readonly record: DatabaseRecord
  /** The generation that will replace the database. */
  readonly generation: number
}

interface OperatorAnswer {
  readonly details: Readonly<Record<string, unknown>>
}

/**
 * The requests that callers on this node can send to the core. Each method describes one request: its parameter has the fields of
 * the request, and its result has the fields of the answer. The comments name the errors that a caller should expect.
 */
export interface CallerRequests {
  /**
   * Returns the database of this name, and creates it if it is missing.
   * Errors: `INSUFFICIENT_NODES`, `CREATION_FAILED`, `NOT_ADMITTED`, `OVERLOADED`.
   * @param about.wake false leaves a new database asleep. By default, the answer waits until it is awake, or cannot wake in time
   */
  ensure(about: Named & { readonly wake?: boolean | undefined }): EnsuredDatabase
  /**
   * Returns the shared log of these voters, and creates it asleep if it is missing. One voter may be away; it gets its replica when
   * it returns. Errors: those of `ensure`, `UPGRADE_REQUIRED`, and `INVALID_VALUE` for wrong voters. `INSUFFICIENT_NODES` also means
   * that a voter has `LIMITS.sharedLogsPerNode` logs already, or no ports beyond those of `maxAwake`.
   * @param about.voters the peer ids of 1, 3 or 5 members, this node among them
   */
  createLog(about: { readonly voters: readonly string[] }): EnsuredDatabase
  /**
   * Creates the database from the SQLite file `<data_dir>/seeds/<seed>.sqlite` on this node. The caller deletes the file
   * afterwards. The answer comes when all replicas have the content of the file. An existing database of this name serves until
   * then. At that moment it is replaced, and its replicas go into quarantine.
   *
   * Errors: `DATABASE_PROTECTED`, `DATABASE_READ_ONLY`, `INSUFFICIENT_NODES`, `CREATION_FAILED` if rqlited rejects the file, and
   * `CONFLICT` if another database of this name was created meanwhile. After any error but `OUTCOME_UNKNOWN`, the request changes
   * nothing, now or later.
   * @param about.seed 32 hex characters. All requests with the same id, on any node, create and return one database
   * @param about.bytes the size of the file
   * @param about.ifEmpty replace a database only after `sealSeed`, but then even if it is protected
   * @param about.isFenced replace a database only after `sealSeed`, which is due when all new replicas have the file
   * @param about.beginsLife the life of a replaced database ends, with its settings and credentials
   * @param about.replacesUpTo the last generation that may be replaced, or 0 for none. A later one gives `CONFLICT`. Default: any
   * @param about.foreignKeys default: the configuration of this node
   * @param about.settings the initial settings of the database
   * @param about.signUp is copied into the decree, as are `stamp` and the fields on its template and its sources
   * @param about.wake as for `ensure`
   * @param about.isChecked rqlited is known to open the file, so no process checks it first
   */
  seed(
    about: Named & {
      readonly seed: string
      readonly bytes: number
      readonly replacesUpTo?: number
      readonly beginsLife?: boolean
      readonly isFenced?: boolean
      readonly wake?: boolean | undefined
      readonly isChecked?: boolean | undefined
    } & Partial<Pick<Decree, 'foreignKeys' | 'ifEmpty' | CarriedField>>,
  ): EnsuredDatabase
  /**
   * Waits until a `seed` request with `ifEmpty` or `isFenced` needs the existing database sealed. The caller then seals the database and
   * repeats this request, or cancels the seed. `due` is undefined when the `seed` request has ended.
   * @param about.sealed the new generation for which the caller has sealed the database; 0 in the first request
   */
  sealSeed(about: Named & { readonly seed: string; readonly sealed: number }): { readonly due: DueSeal | undefined }
  /** Withdraws the request `seed` with this file. That request then fails with `CANCELLED`, unless the final vote has begun. */
  cancelSeed(about: Named & { readonly seed: string }): object
  /** Begins to decide the proposed successor of a database, unless a live node is still at work on it. */
  closeAbandoned(about: Named): object
  /**
   * Deletes a database. Errors: `DATABASE_NOT_FOUND`, `DATABASE_PROTECTED`. Without a majority, the error is `TIMEOUT` if nothing
   * has changed, and `OUTCOME_UNKNOWN` if the database may still be deleted.
   * @param about.generation delete only this generation, which has the final seal, even if it is protected. The next generation
   *   inherits its settings. Default: the current generation
   * @param about.life delete only the database that began with this generation (see `lifeOf`), even if this node learns of a
   *   newer one meanwhile
   * @param about.erases the tombstone has the order to erase the name, so no request creates it again in between
   */
  delete(
    about: Named & { readonly generation?: number; readonly life?: number | undefined; readonly erases?: boolean },
  ): {
    readonly record: DatabaseRecord
  }
  /**
   * Puts a database to sleep, and answers when all its replicas have stopped. This node must have one of the replicas.
   * Errors: `CONFLICT` while queries are in progress, `DATABASE_NOT_FOUND`, `OUTCOME_UNKNOWN`.
   */
  hibernate(about: Named): object
  /**
   * Verifies the files of this node's replica, asleep or awake, and begins any repair. It wakes nothing. A sleeping replica whose bytes
   * differ from those of the others is compared with them first.
   * @param about.scrub also compares an awake replica with the others: with `routine` at most once a day
   * @param about.isForRead compares nothing. A comparison reads the file too, and would wait for itself
   */
  verify(about: Named & { readonly scrub?: 'routine' | 'now' | undefined; readonly isForRead?: true }): Verification
  /**
   * Changes an API key: `grant` creates the key, `without` removes a database from it, and a request with neither revokes it. An
   * existing key keeps its grant, and a revoked key stays revoked. The answer comes when this node has stored the record and sent
   * it to the other nodes. Error: `NOT_ADMITTED`.
   */
  putKey(about: { readonly id: string; readonly grant?: KeyGrant | undefined; readonly without?: string }): {
    readonly key: KeyRecord
  }
  /** Adds an erasure to the record of a name. Answers when this node has stored and sent the record. Error: `NOT_ADMITTED`. */
  putErasure(about: Named & NonNullable<DatabaseRecord['erasure']>): object
  /** Writes the stamp of a database's schema into its record, unless that has another generation. Error: `NOT_ADMITTED`. */
  putStamp(about: Named & Omit<NonNullable<DatabaseRecord['schema']>, 'count'>): object
  /**
   * Sets values of a database's settings, and removes those that are null. Answered when a majority and the connected nodes of its
   * replicas have them. `DATABASE_NOT_FOUND`, `INVALID_VALUE`, `INSUFFICIENT_NODES`, `OUTCOME_UNKNOWN`
   * @param about.life as for `delete`
   */
  changeSettings(about: Named & { readonly change: SettingValues<SettingValue | null>; readonly life?: number }): {
    readonly record: DatabaseRecord
  }
  /**
   * Exchanges a database's record with a majority. Its `sync` then has each claim that was confirmed before. Errors as for `changeSettings`.
   * @param about.claim first claims the next generation for this log of pages
   */
  confirmSync(about: Named & { readonly claim?: SyncClaimRequest | undefined }): {
    readonly record: DatabaseRecord
  }
  /** Starts or ends the drain of this node. During a drain, its replicas move away and it gets no new ones. */
  drain(about: { readonly on: boolean }): OperatorAnswer
  /** Removes a member from the roster. */
  forget(about: { readonly peerId: string }): OperatorAnswer
  /** Makes this node the only member of the network, after a majority of the nodes was lost. */
  recoverNetwork(about: object): OperatorAnswer
  /** Changes how many replicas a database has. */
  setReplication(about: Named & { readonly replicationFactor: number }): OperatorAnswer
  /**
   * Begins to move a replica to the node `to`. The details name the node that it leaves. `NODE_NOT_FOUND`, `CONFLICT`, `OUTCOME_UNKNOWN`
   * @param about.from absent: the worst placed replica
   */
  move(about: Named & { readonly to: string; readonly from?: string | undefined }): OperatorAnswer
  /** Continues from one surviving replica. Without `confirmed`, it only reports the survivors. */
  recover(about: Named & { readonly confirmed: boolean }): OperatorAnswer
}

type Kind = keyof CallerRequests

export type CallerRequest<K extends Kind = Kind> = {
  readonly [P in K]: { readonly kind: P } & Parameters<CallerRequests[P]>[0]
}[K]

/** How a request ended. */
export type CallerResult<K extends Kind = Kind> =
  | ({ readonly ok: true } & ReturnType<CallerRequests[K]>)
  | { readonly ok: false; readonly error: DbClusterError }

import type {
  DatabaseRecord,
  DbClusterError,
  Decree,
  KeyGrant,
  KeyRecord,
  SettingValue,
  SettingValues,
  StopRecord,
} from '@dbcluster/protocol'

/** One database, by its internal name. */
interface Named {
  readonly name: string
}

/** A database that can be used, and whether this request brought it about. */
export interface EnsuredDatabase {
  readonly record: DatabaseRecord
  readonly created: boolean
}

/** A seal that a seed waits for. */
export interface DueSeal {
  /** The database to seal. */
  readonly record: DatabaseRecord
  /** The generation that is to replace it. */
  readonly generation: number
  /** The decree lacks `ifEmpty`, so the database needs the seal that nothing lifts. */
  readonly isFinal: boolean
}

interface OperatorAnswer {
  readonly details: Readonly<Record<string, unknown>>
}

/**
 * What callers on this node ask of the core. A request has the fields of the parameter, and its answer has those of the result. The
 * comments name the errors that a caller should expect.
 */
export interface CallerRequests {
  /** The database of this name, created if there is none. `INSUFFICIENT_NODES`, `CREATION_FAILED`, `NOT_ADMITTED`, `OVERLOADED` */
  ensure(about: Named): EnsuredDatabase
  /**
   * Creates it from the SQLite file `<data_dir>/seeds/<seed>.sqlite` on this node, which has so many bytes; the caller deletes that
   * afterwards. The answer comes once all replicas hold what the file does. A database of this name serves until then, and is replaced at
   * that moment; its replicas are set aside. After any error but `OUTCOME_UNKNOWN`, this request changes nothing, now or later.
   * `DATABASE_PROTECTED`, `DATABASE_READ_ONLY`, `INSUFFICIENT_NODES`, `CREATION_FAILED` with what
   * rqlited has against the file, `CONFLICT` when another database of this name was created meanwhile.
   * @param about.seed 32 hex characters. Requests with the same id, on any nodes, make one database, and all get it
   * @param about.ifEmpty it replaces a database only after `sealSeed`, and then also a protected one
   * @param about.replacesUpTo the last generation that it may replace, 0 for none; a later one gives `CONFLICT`. Absent: any
   * @param about.foreignKeys absent: as this node is configured
   * @param about.settings those that it has from its first moment
   * @param about.signUp goes into the decree
   */
  seed(
    about: Named & { readonly seed: string; readonly bytes: number; readonly replacesUpTo?: number } & Partial<
        Pick<Decree, 'foreignKeys' | 'settings' | 'ifEmpty' | 'signUp'>
      >,
  ): EnsuredDatabase
  /**
   * Follows a request `seed` with `ifEmpty`. It is answered when a seal is due, or without one when that request has ended. The caller
   * seals the database and asks again, or cancels the seed.
   * @param about.sealed the generation for which the caller has sealed it; 0 at first
   */
  sealSeed(about: Named & { readonly seed: string; readonly sealed: number }): { readonly due: DueSeal | undefined }
  /** Withdraws the request `seed` with this file. That request then fails with `CANCELLED`, unless the final vote has begun. */
  cancelSeed(about: Named & { readonly seed: string }): object
  /**
   * Ends a database for good. `DATABASE_NOT_FOUND`, `DATABASE_PROTECTED`. Without a majority, `TIMEOUT` if nothing has changed, and
   * `OUTCOME_UNKNOWN` if it may still be deleted
   * @param about.generation ends only this one, which has the final seal. Its settings do not prevent that, and pass to the next one.
   * Absent: the live generation
   * @param about.life ends only a database of this life, also if this node learns of a later one on the way
   */
  delete(about: Named & { readonly generation?: number; readonly life?: number | undefined }): {
    readonly record: DatabaseRecord
  }
  /**
   * Sends a database of which this node holds a replica to sleep; answered when all its replicas are stopped. `CONFLICT` while queries
   * are in progress, `DATABASE_NOT_FOUND`, `OUTCOME_UNKNOWN`
   */
  hibernate(about: Named): object
  /**
   * Proves that a database sleeps of which this node holds a replica: how that stopped, if its file holds everything that was acknowledged
   * before the request. No proof when the database is awake, or too few nodes answer within 2.5 s.
   */
  proveAsleep(about: Named): { readonly proof: StopRecord | undefined }
  /**
   * Writes an API key, or takes the database `without` out of it, or else revokes it. The answer is the key's record: an id that was there keeps its
   * grant, a revoked key stays so. It is on disk here and on its way to all nodes. `NOT_ADMITTED`
   */
  putKey(about: { readonly id: string; readonly grant?: KeyGrant | undefined; readonly without?: string }): {
    readonly key: KeyRecord
  }
  /** Merges an erasure into the record of a name. It is on disk here and on its way to all nodes. `NOT_ADMITTED` */
  putErasure(about: Named & NonNullable<DatabaseRecord['erasure']>): object
  /**
   * Sets values of a database's settings, and removes those that are null. Answered when a majority and the connected nodes of its
   * replicas have them. `DATABASE_NOT_FOUND`, `INVALID_VALUE`, `INSUFFICIENT_NODES`, `OUTCOME_UNKNOWN`
   * @param about.life as for `delete`
   */
  changeSettings(about: Named & { readonly change: SettingValues<SettingValue | null>; readonly life?: number }): {
    readonly record: DatabaseRecord
  }
  /** Has the replicas of this node moved away, and places none here; or no longer. */
  drain(about: { readonly on: boolean }): OperatorAnswer
  /** Removes a member from the roster. */
  forget(about: { readonly peerId: string }): OperatorAnswer
  /** Goes on from this member alone, after the loss of a majority of the nodes. */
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

/** What an operator may ask of a node. */
export type OperatorRequest = CallerRequest<
  'drain' | 'forget' | 'recoverNetwork' | 'setReplication' | 'move' | 'recover'
>

/** How a request ended. */
export type CallerResult<K extends Kind = Kind> =
  | ({ readonly ok: true } & ReturnType<CallerRequests[K]>)
  | { readonly ok: false; readonly error: DbClusterError }

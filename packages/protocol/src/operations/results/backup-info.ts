/**
 * How much of a generation's history a copy holds. All replicas apply the same entry at the same index, so these two numbers order
 * the copies of one generation without Raft's term and without a clock.
 */
export interface CopyPosition {
  /** How often an operator had recovered the database from a single replica. Each recovery begins a new lineage. */
  readonly recovery: number
  /** The replica had applied the Raft log up to this index. */
  readonly index: number
  /** The replica had crashed, so `index` is the end of its log. It may have applied less. */
  readonly estimated?: true
}

/** One backup. */
export interface BackupInfo {
  /** RFC 3339, by the clock of the node that made it. */
  readonly taken_at: string
  /** What it takes in the store, compressed. */
  readonly stored_bytes: number
  /** Rises when the database is deleted or replaced. */
  readonly generation: number
  /** Absent: the backup names none. */
  readonly position?: CopyPosition
  /** It is exactly the state at its position, so the history can be replayed on it. */
  readonly image?: true
  /** The generation had never had a table when it was copied. */
  readonly empty?: true
  /** Only in lists: its record cannot be read, or is that of another backup. A check also reads the file. */
  readonly damaged?: true
  /** Absent: it is in the store. Else a node still has the replica of the database that was deleted or replaced then. */
  readonly quarantine?: {
    readonly peer_id: string
    /** 0: of the leader, which had everything. */
    readonly rank: number
  }
}

/** A backup that cannot be restored. */
export interface DamagedBackup {
  /** RFC 3339. */
  readonly taken_at: string
  /** For people. */
  readonly reason: string
}

/** Why a node cannot back a database up. */
export interface BackupFailure {
  readonly peer_id: string
  /** The name of the node, or its peer id if it has none. */
  readonly node: string
  /** For people. */
  readonly reason: string
}

/** The backups of one database together. */
export interface BackupSummary {
  /** The full name: `myapp_users`. */
  readonly database: string
  /** Whether there is a database of this name now. */
  readonly exists: boolean
  readonly backups: number
  readonly stored_bytes: number
  /** Null: there is none. */
  readonly last: BackupInfo | null
}

/**
 * The backup that a restore takes. A time that is exactly that of a backup selects this backup. Any other time selects the newest
 * state among the backups made until then. Generations that never had a table count only if there is nothing else: any request
 * creates such a generation after a deletion.
 * @param backups of one database, the oldest state first
 * @param atMs milliseconds since 1970; `Infinity` for the last backup
 */
export const chooseBackup = (backups: readonly BackupInfo[], atMs: number): BackupInfo | undefined => {
  const until = backups.filter(({ taken_at }) => Date.parse(taken_at) <= atMs)
  // A later copy of the generation may have its first table. The numbers begin again in each network, so only neighbours count.
  const hadTable = (backup: BackupInfo): boolean => {
    const later = backups.slice(backups.indexOf(backup))
    const next = later.findIndex(({ generation }) => generation !== backup.generation)
    return (next < 0 ? later : later.slice(0, next)).some(({ empty }) => empty !== true)
  }
  return until.findLast(({ taken_at }) => Date.parse(taken_at) === atMs) ?? until.findLast(hadTable) ?? until.at(-1)
}

// Written by `pnpm generate` from packages/protocol/src/operations. Do not edit.

/** The fields of results whose keys belong to the user. */
export declare const USER_KEYED: readonly string[]

/** The options that set fields of each operation. */
export interface Options {
  readonly execute: {
    /** Requests with this key are applied once within a day, so they can be repeated after any error. At most 256 characters. */
    readonly idempotencyKey?: string | boolean | undefined
  }
  readonly query: {
    /** How fresh the rows must be. A read is never less fresh. @default 'weak' */
    readonly consistency?: "none" | "weak" | "linearizable" | "strong" | undefined
    /** Only look: the read creates no database, wakes none, keeps none awake, and does not count as usage. @default false */
    readonly peek?: boolean | undefined
  }
  readonly batch: {}
  readonly transaction: {
    /** False: foreign keys are off, as the rebuild of a table needs it. No statement may then return rows. @default true */
    readonly foreignKeys?: boolean | undefined
    /** Requests with this key are applied once within a day, so they can be repeated after any error. At most 256 characters. */
    readonly idempotencyKey?: string | boolean | undefined
  }
  readonly interact: {
    /** The name from the last response. Without it, a new transaction begins. At most 64 characters. */
    readonly transaction?: string | undefined
    /** A new transaction keeps others from writing from the start, as BEGIN IMMEDIATE does. @default false */
    readonly immediate?: boolean | undefined
    /** What to do if no statement fails. @default the transaction stays open */
    readonly end?: "commit" | "rollback" | undefined
  }
  readonly outcome: {}
  readonly watch: {
    /** How fresh each result is. `none` counts as `weak`. @default 'weak' */
    readonly consistency?: "none" | "weak" | "linearizable" | "strong" | undefined
    /** A column whose values rise. The node binds `:after` to its last value, so each result has only new rows. The feed begins after the argument `after`, or after 0. At most 1024 characters. */
    readonly cursor?: string | undefined
  }
  readonly schema: {
    /** Only look: the read creates no database, wakes none, keeps none awake, and does not count as usage. @default false */
    readonly peek?: boolean | undefined
  }
  readonly diff: {}
  readonly behind: {
    /** The beginning of the name. At most 256 characters. */
    readonly prefix?: string | undefined
    /** The whole name, with `*` for any characters and `?` for one: `tenant-*`. At most 256 characters. */
    readonly pattern?: string | undefined
    /** Names or patterns, of which one must match. Here a pattern leaves out a copy that a restore has made under another name, if it also matches the original, which the label `restored_from` names, and the original still exists. At most 32. */
    readonly match?: ReadonlyArray<string> | undefined
    /** Names or patterns, of which none may match. At most 32. */
    readonly exclude?: ReadonlyArray<string> | undefined
    /** Whether the patterns of `match` select restored copies too. @default false */
    readonly copies?: boolean | undefined
    /** A part of the name. At most 256 characters. */
    readonly search?: string | undefined
    /** Labels that the database has, with these values. `branch_of` and `restored_from` leave out the copies of an earlier database of that name. */
    readonly labels?: Readonly<Record<string, string>> | undefined
    readonly status?: "active" | "hibernating" | "waking" | "unavailable" | undefined
    /** The database to compare all with. @default for each database, the template of its sign-up */
    readonly template?: string | undefined
    /** The most names in each group. At most 1000. @default all */
    readonly limit?: number | undefined
  }
  readonly createTable: {}
  readonly dropTable: {}
  readonly queryAll: {
    /** The beginning of the name. At most 256 characters. */
    readonly prefix?: string | undefined
    /** The whole name, with `*` for any characters and `?` for one: `tenant-*`. At most 256 characters. */
    readonly pattern?: string | undefined
    /** Names or patterns, of which one must match. Here a pattern leaves out a copy that a restore has made under another name, if it also matches the original, which the label `restored_from` names, and the original still exists. At most 32. */
    readonly match?: ReadonlyArray<string> | undefined
    /** Names or patterns, of which none may match. At most 32. */
    readonly exclude?: ReadonlyArray<string> | undefined
    /** Whether the patterns of `match` select restored copies too. @default false */
    readonly copies?: boolean | undefined
    /** A part of the name. At most 256 characters. */
    readonly search?: string | undefined
    /** Labels that the database has, with these values. `branch_of` and `restored_from` leave out the copies of an earlier database of that name. */
    readonly labels?: Readonly<Record<string, string>> | undefined
    readonly status?: "active" | "hibernating" | "waking" | "unavailable" | undefined
    /** The page begins after this name: `continue_after` of the page before. @default the first database */
    readonly after?: string | undefined
    /** The last name of the range. Set it if `since` has only a part of your positions. @default the last database */
    readonly until?: string | undefined
    /** The most databases on the page. The node ends a page earlier after a second or 4 MiB. At most 1000. @default 1000 */
    readonly limit?: number | undefined
    /** The position that you have of each database in the range, by name. Unchanged databases are then left out. */
    readonly since?: Readonly<Record<string, string>> | undefined
    /** The time limit for one database. At most 600000. @default 30000 */
    readonly databaseTimeoutMs?: number | undefined
    /** How fresh the rows of an awake database must be. `none` counts as `weak`. @default 'weak' */
    readonly consistency?: "none" | "weak" | "linearizable" | "strong" | undefined
    /** Whether each result has `types` and `reals`. @default false */
    readonly types?: boolean | undefined
  }
  readonly changes: {
    /** The beginning of the name. At most 256 characters. */
    readonly prefix?: string | undefined
    /** The whole name, with `*` for any characters and `?` for one: `tenant-*`. At most 256 characters. */
    readonly pattern?: string | undefined
    /** Names or patterns, of which one must match. Here a pattern leaves out a copy that a restore has made under another name, if it also matches the original, which the label `restored_from` names, and the original still exists. At most 32. */
    readonly match?: ReadonlyArray<string> | undefined
    /** Names or patterns, of which none may match. At most 32. */
    readonly exclude?: ReadonlyArray<string> | undefined
    /** Whether the patterns of `match` select restored copies too. @default false */
    readonly copies?: boolean | undefined
    /** A part of the name. At most 256 characters. */
    readonly search?: string | undefined
    /** Labels that the database has, with these values. `branch_of` and `restored_from` leave out the copies of an earlier database of that name. */
    readonly labels?: Readonly<Record<string, string>> | undefined
    readonly status?: "active" | "hibernating" | "waking" | "unavailable" | undefined
    /** The page begins after this name: `continue_after` of the page before. @default the first database */
    readonly after?: string | undefined
    /** The last name of the range. Set it if `since` has only a part of your positions. @default the last database */
    readonly until?: string | undefined
    /** The most databases on the page. The node ends a page earlier after a second or 4 MiB. At most 1000. @default 1000 */
    readonly limit?: number | undefined
    /** The position that you have of each database in the range, by name. Unchanged databases are then left out. */
    readonly since?: Readonly<Record<string, string>> | undefined
    /** The time limit for one database. At most 600000. @default 30000 */
    readonly databaseTimeoutMs?: number | undefined
  }
  readonly open: {}
  readonly create: {
    /** The template: a database whose present rows the new one begins with. @default it is empty */
    readonly from?: string | undefined
    /** The labels of a new database: at most 16. They take the scope `admin`. */
    readonly labels?: Readonly<Record<string, string>> | undefined
    /** Whose sign-up this is, such as the id of a user. Only a call with the same owner can repeat it. The nodes store only a hash. At most 256 characters. */
    readonly owner?: string | undefined
    /** Whether the new database is woken at once. With `false`, it sleeps until its first write, and can be read meanwhile. That is much cheaper. @default true */
    readonly wake?: boolean | undefined
  }
  readonly list: {
    /** The beginning of the name. At most 256 characters. */
    readonly prefix?: string | undefined
    /** The whole name, with `*` for any characters and `?` for one: `tenant-*`. At most 256 characters. */
    readonly pattern?: string | undefined
    /** Names or patterns, of which one must match. Here a pattern leaves out a copy that a restore has made under another name, if it also matches the original, which the label `restored_from` names, and the original still exists. At most 32. */
    readonly match?: ReadonlyArray<string> | undefined
    /** Names or patterns, of which none may match. At most 32. */
    readonly exclude?: ReadonlyArray<string> | undefined
    /** Whether the patterns of `match` select restored copies too. @default false */
    readonly copies?: boolean | undefined
    /** A part of the name. At most 256 characters. */
    readonly search?: string | undefined
    /** Labels that the database has, with these values. `branch_of` and `restored_from` leave out the copies of an earlier database of that name. */
    readonly labels?: Readonly<Record<string, string>> | undefined
    readonly status?: "active" | "hibernating" | "waking" | "unavailable" | undefined
    /** The most databases on the page: from 1 to 1,000. At most 1000. @default all */
    readonly limit?: number | undefined
    /** `next_cursor` of the page before. It stays valid while databases are created and deleted. At most 256 characters. @default the first page */
    readonly cursor?: string | undefined
  }
  readonly status: {}
  readonly hibernate: {}
  readonly wake: {}
  readonly settings: {}
  readonly changeSettings: {
    /** Idle time before the database sleeps, such as `30s`; 0 keeps it awake. Null: the default of the nodes. At most 64 characters. */
    readonly hibernationTimeout?: null | string | number | undefined
    /** Bytes that rows and indexes may take; 0 for no limit. A change also takes `10MiB`. Null: the default of the nodes. At most 64 characters. */
    readonly maxSize?: null | string | number | undefined
    /** Writes, imports and restores fail with `DATABASE_READ_ONLY`. */
    readonly readOnly?: boolean | null | undefined
    /** A deletion or replacement fails with `DATABASE_PROTECTED`. */
    readonly protected?: boolean | null | undefined
    /** A libSQL client's 42 is bound as an INTEGER, and not as 42.0. */
    readonly integerArguments?: boolean | null | undefined
    /** When the nodes delete the database, as ISO 8601. A change also takes a duration from now, such as `2d`. Null: never. At most 64 characters. */
    readonly expiresAt?: null | string | undefined
    /** In a change, labels that are not named stay. Null removes one, or all. */
    readonly labels?: null | Readonly<Record<string, null | string>> | undefined
  }
  readonly moveReplica: {
    /** The node that gives it up. At most 128 characters. @default the node in the most crowded zone, or the fullest */
    readonly from?: string | undefined
  }
  readonly delete: {}
  readonly erase: {
    /** Also erases its branches and restored copies, and theirs. @default false */
    readonly withCopies?: boolean | undefined
  }
  readonly previewErasure: {}
  readonly usage: {
    /** Which statements are the top ones. @default 'own' */
    readonly sort?: "own" | "mean" | "total" | "p99" | "count" | "rows" | "errors" | undefined
  }
  readonly databases: {
    /** The beginning of the name. At most 256 characters. */
    readonly prefix?: string | undefined
    /** The whole name, with `*` for any characters and `?` for one: `tenant-*`. At most 256 characters. */
    readonly pattern?: string | undefined
    /** Names or patterns, of which one must match. Here a pattern leaves out a copy that a restore has made under another name, if it also matches the original, which the label `restored_from` names, and the original still exists. At most 32. */
    readonly match?: ReadonlyArray<string> | undefined
    /** Names or patterns, of which none may match. At most 32. */
    readonly exclude?: ReadonlyArray<string> | undefined
    /** Whether the patterns of `match` select restored copies too. @default false */
    readonly copies?: boolean | undefined
    /** A part of the name. At most 256 characters. */
    readonly search?: string | undefined
    /** Labels that the database has, with these values. `branch_of` and `restored_from` leave out the copies of an earlier database of that name. */
    readonly labels?: Readonly<Record<string, string>> | undefined
    readonly status?: "active" | "hibernating" | "waking" | "unavailable" | undefined
    /** The most databases on the page. At most 1000. @default 100 */
    readonly limit?: number | undefined
    /** `next_cursor` of the page before. It stays valid while databases are created and deleted. At most 256 characters. @default the first page */
    readonly cursor?: string | undefined
    readonly filter?: "awake" | "asleep" | "unhealthy" | undefined
    /** @default 'name' */
    readonly sort?: "name" | "size" | "requests" | "time" | "errors" | undefined
    /** @default 0 */
    readonly offset?: number | undefined
  }
  readonly activity: {}
  readonly overview: {}
  readonly replicaMap: {
    /** The beginning of the name. At most 256 characters. */
    readonly prefix?: string | undefined
    /** The whole name, with `*` for any characters and `?` for one: `tenant-*`. At most 256 characters. */
    readonly pattern?: string | undefined
    /** Names or patterns, of which one must match. Here a pattern leaves out a copy that a restore has made under another name, if it also matches the original, which the label `restored_from` names, and the original still exists. At most 32. */
    readonly match?: ReadonlyArray<string> | undefined
    /** Names or patterns, of which none may match. At most 32. */
    readonly exclude?: ReadonlyArray<string> | undefined
    /** Whether the patterns of `match` select restored copies too. @default false */
    readonly copies?: boolean | undefined
    /** A part of the name. At most 256 characters. */
    readonly search?: string | undefined
    /** Labels that the database has, with these values. `branch_of` and `restored_from` leave out the copies of an earlier database of that name. */
    readonly labels?: Readonly<Record<string, string>> | undefined
    readonly status?: "active" | "hibernating" | "waking" | "unavailable" | undefined
    /** The most databases on the page: from 1 to 1,000. At most 1000. @default all */
    readonly limit?: number | undefined
    /** `next_cursor` of the page before. It stays valid while databases are created and deleted. At most 256 characters. @default the first page */
    readonly cursor?: string | undefined
  }
  readonly scrub: {
    /** The full name of one database: `myapp_users`. At most 256 characters. @default all databases */
    readonly name?: string | undefined
  }
  readonly scrubStatus: {}
  readonly cancelScrub: {}
  readonly whoami: {}
  readonly createKey: {
    /** What the key may do. The SDK's default is `write`. */
    readonly scope?: "read" | "write" | "admin" | undefined
    /** A human-readable label for the key. At most 128 characters. */
    readonly name?: string | undefined
    /** Limits the key to this database, which must exist. Deleting the database revokes the key. @default all databases of the app */
    readonly database?: string | undefined
    /** Limits the key to databases with these names, including databases that are created later. Use either this field or `database`. At most 1000. */
    readonly databases?: ReadonlyArray<string> | undefined
    /** Whether the key may create databases. @default true for the scopes `write` and `admin`, unless `database` is set */
    readonly mayCreate?: boolean | undefined
    /** @default never */
    readonly expiresAt?: Date | string | undefined
  }
  readonly createToken: {
    /** What the token may do. @default 'read' */
    readonly scope?: "read" | "write" | undefined
    /** The token's lifetime, from a second to a day. The token expires no later than the credential that creates it. @default 15 minutes */
    readonly expiresInSeconds?: number | undefined
    /** Makes a narrow token, as a browser needs it. It only reads and writes rows: no DDL, export, jobs, status or settings. @default false */
    readonly rowsOnly?: boolean | undefined
    /** The only tables and views that the token's statements may name. It makes the token narrow. At most 100. @default all */
    readonly tables?: ReadonlyArray<string> | undefined
  }
  readonly listKeys: {
    /** Lists only the keys that have this database in their `databases` list. */
    readonly database?: string | undefined
  }
  readonly revokeKey: {}
  readonly jobs: {
    readonly job?: string | undefined
    readonly state?: "running" | "done" | "failed" | undefined
    /** At most 1000. @default 100 */
    readonly limit?: number | undefined
  }
  readonly transfer: {}
  readonly endTransfer: {}
  readonly export: {
    /** How a database is written into a file: as a SQLite database, as SQL text, or one table as CSV. @default 'sqlite' */
    readonly format?: "sqlite" | "sql" | "csv" | undefined
    /** The table to write as CSV. At most 1024 characters. */
    readonly table?: string | undefined
    /** CSV for a spreadsheet: a text such as `=1+1` or `007` gets an apostrophe before it, and stays a text. @default false */
    readonly spreadsheet?: boolean | undefined
  }
  readonly readPart: {}
  readonly import: {
    /** The file takes the place of the database of this name, once all its replicas have it. That takes the scope `admin`. @default false: a database that has tables is left as it is */
    readonly replace?: boolean | undefined
    /** Whether the new database is woken at once. With `false`, it sleeps until its first write, and can be read meanwhile. That is much cheaper. @default true */
    readonly wake?: boolean | undefined
    /** What a text file is. A SQLite file is known by its first bytes. @default found from the content */
    readonly format?: "sql" | "csv" | undefined
    /** Such as `utf-8`, `utf-16le`, `windows-1252` or `shift_jis`. At most 64 characters. @default a byte order mark, else UTF-8, else windows-1252 */
    readonly encoding?: string | undefined
    /** CSV: the name of the table. At most 1024 characters. @default the name of the database */
    readonly table?: string | undefined
    /** CSV: one character, or `tab`. At most 64 characters. @default a comma, semicolon, tab or `|`, whichever fits */
    readonly separator?: string | undefined
    /** CSV: how many lines stand above the header. @default the titles that are found */
    readonly skip?: number | undefined
    /** CSV: the character before the fraction of a number. @default found for each column */
    readonly decimal?: "." | "," | undefined
  }
  readonly writePart: {}
  readonly backups: {
    /** The beginning of the name. At most 256 characters. */
    readonly prefix?: string | undefined
    /** The whole name, with `*` for any characters and `?` for one: `tenant-*`. At most 256 characters. */
    readonly pattern?: string | undefined
    /** Names or patterns, of which one must match. Here a pattern leaves out a copy that a restore has made under another name, if it also matches the original, which the label `restored_from` names, and the original still exists. At most 32. */
    readonly match?: ReadonlyArray<string> | undefined
    /** Names or patterns, of which none may match. At most 32. */
    readonly exclude?: ReadonlyArray<string> | undefined
    /** Whether the patterns of `match` select restored copies too. @default false */
    readonly copies?: boolean | undefined
    /** A part of the name. At most 256 characters. */
    readonly search?: string | undefined
    /** Labels that the database has, with these values. `branch_of` and `restored_from` leave out the copies of an earlier database of that name. */
    readonly labels?: Readonly<Record<string, string>> | undefined
    readonly status?: "active" | "hibernating" | "waking" | "unavailable" | undefined
    /** The most databases on the page: from 1 to 1,000. At most 1000. @default all */
    readonly limit?: number | undefined
    /** `next_cursor` of the page before. It stays valid while databases are created and deleted. At most 256 characters. @default the first page */
    readonly cursor?: string | undefined
    /** If true, lists only existing databases. If false, lists only deleted databases. @default both */
    readonly exists?: boolean | undefined
  }
  readonly backupsOf: {}
  readonly backup: {}
  readonly checkBackups: {}
  readonly previewRestore: {
    /** What the database held at this time. @default a branch: the present. A restore: the latest state, but it cannot replace a working database with itself */
    readonly at?: Date | string | undefined
    /** The id of the network that made the backup. Use it to restore from an earlier network that used the same backup store. @default this network if it has a non-empty backup of the database; otherwise any other network */
    readonly network?: string | undefined
  }
  readonly restore: {
    /** What the database held at this time. @default a branch: the present. A restore: the latest state, but it cannot replace a working database with itself */
    readonly at?: Date | string | undefined
    /** In place of a time: the state just before the write at this position, such as `1.0.5812`. At most 64 characters. */
    readonly before?: string | undefined
    /** The name of the new database. In the SDK, it defaults to the name of the original database. */
    readonly as?: string | undefined
    /** Whether the restore may replace a database that has tables. @default false */
    readonly replace?: boolean | undefined
    /** The id of the network that made the backup. Use it to restore from an earlier network that used the same backup store. @default this network if it has a non-empty backup of the database; otherwise any other network */
    readonly network?: string | undefined
    /** Whether the new database is woken at once. With `false`, it sleeps until its first write, and can be read meanwhile. That is much cheaper. @default true */
    readonly wake?: boolean | undefined
  }
  readonly history: {
    readonly since?: Date | string | undefined
    readonly until?: Date | string | undefined
    /** Only statements that show this text. The search ignores case, spacing and the quotes around names. At most 256 characters. */
    readonly match?: string | undefined
    /** Only writes that are known to have changed at least this many rows. */
    readonly minRows?: number | undefined
    /** Whether literals and arguments are shown. @default false */
    readonly values?: boolean | undefined
    /** The page size. A page can be longer, because writes with the same position stay together. At most 1000. @default 100 */
    readonly limit?: number | undefined
    /** `cursor` of the page before. At most 64 characters. */
    readonly cursor?: string | undefined
    /** Only writes after this position, for a caller that follows the history. At most 64 characters. */
    readonly after?: string | undefined
  }
  readonly purgeHistory: {}
  readonly branch: {
    /** What the database held at this time. @default a branch: the present. A restore: the latest state, but it cannot replace a working database with itself */
    readonly at?: Date | string | undefined
    /** In place of a time: the state just before the write at this position, such as `1.0.5812`. At most 64 characters. */
    readonly before?: string | undefined
    /** When the nodes delete the branch. @default never */
    readonly expiresAt?: Date | string | undefined
    /** Its labels from its first moment, beside `branch_of`. They take the scope `admin`. */
    readonly labels?: Readonly<Record<string, string>> | undefined
    /** Whether the new database is woken at once. With `false`, it sleeps until its first write, and can be read meanwhile. That is much cheaper. @default true */
    readonly wake?: boolean | undefined
  }
  readonly promote: {
    /** Replaces it even if it may have writes that the copy lacks. @default false */
    readonly force?: boolean | undefined
  }
  readonly networkStatus: {}
}

/** The result of each regular operation. */
export interface Results {
  readonly outcome: OutcomeResult
  readonly schema: {
    readonly tables: ReadonlyArray<TableSchema>
    /** Between nodes: the data version. */
    readonly version?: number
  }
  readonly diff: SchemaDiff
  readonly behind: BehindResult
  readonly create: CreateResult
  readonly list: {
    readonly databases: ReadonlyArray<string>
    /** The `cursor` of the next page; null on the last. Absent if the request had no filter, limit or cursor. */
    readonly nextCursor?: string | null
  }
  readonly status: DatabaseStatusResult
  readonly hibernate: DatabaseStatusResult
  readonly wake: DatabaseStatusResult
  readonly settings: SettingsResult
  readonly changeSettings: SettingsResult
  readonly moveReplica: MoveStatus
  readonly delete: DeleteResult
  readonly erase: JobStatus
  readonly previewErasure: ErasurePreview
  readonly usage: UsageResult
  readonly databases: DatabasePage
  readonly activity: ActivityResult
  readonly overview: OverviewResult
  readonly replicaMap: ReplicaMap
  readonly scrub: RequestedScrub
  readonly scrubStatus: ScrubStatus
  readonly cancelScrub: ScrubStatus
  readonly whoami: WhoamiResult
  readonly createKey: {
    readonly key: KeyInfo
  }
  readonly createToken: TokenInfo
  readonly listKeys: {
    readonly keys: ReadonlyArray<KeyInfo>
  }
  readonly revokeKey: {
    readonly key: KeyInfo
  }
  readonly jobs: JobList
  readonly transfer: JobStatus
  readonly endTransfer: {
    readonly ended: true
  }
  readonly export: JobStatus
  readonly import: JobStatus
  readonly writePart: {
    readonly received: true
  }
  readonly backups: {
    /** The `cursor` of the next page; null on the last. Absent if the request had no filter, limit or cursor. */
    readonly nextCursor?: string | null
    readonly databases: ReadonlyArray<BackupSummary>
    /** The databases that this node cannot back up, with the reasons. Only other nodes get this list, instead of `databases`. */
    readonly failing?: ReadonlyArray<{
      readonly database: string
      readonly reason: string
    }>
  }
  readonly backupsOf: {
    readonly backups: ReadonlyArray<BackupInfo>
  }
  readonly backup: JobStatus
  readonly checkBackups: JobStatus
  readonly previewRestore: RestorePreview
  readonly restore: JobStatus
  readonly history: HistoryPage
  readonly purgeHistory: JobStatus
  readonly branch: JobStatus
  readonly promote: JobStatus
  readonly networkStatus: NetworkStatus
}

/** A change of settings. What is absent stays, and null unsets. */
export interface SettingsChange {
  /** Idle time before the database sleeps, such as `30s`; 0 keeps it awake. Null: the default of the nodes. */
  readonly hibernationTimeout?: null | string | number
  /** Bytes that rows and indexes may take; 0 for no limit. A change also takes `10MiB`. Null: the default of the nodes. */
  readonly maxSize?: null | string | number
  /** Writes, imports and restores fail with `DATABASE_READ_ONLY`. */
  readonly readOnly?: boolean | null
  /** A deletion or replacement fails with `DATABASE_PROTECTED`. */
  readonly protected?: boolean | null
  /** A libSQL client's 42 is bound as an INTEGER, and not as 42.0. */
  readonly integerArguments?: boolean | null
  /** When the nodes delete the database, as ISO 8601. A change also takes a duration from now, such as `2d`. Null: never. */
  readonly expiresAt?: null | string
  /** In a change, labels that are not named stay. Null removes one, or all. */
  readonly labels?: null | Readonly<Record<string, null | string>>
}

/** What has become of an open transaction. */
export interface OutcomeResult {
  /** `open`: no commit has arrived, but one may be on its way. `unknown`: only the data can show it. */
  readonly outcome: "open" | "committed" | "rolled_back" | "unknown"
}

/** One table of a schema. */
export interface TableSchema {
  readonly name: string
  readonly columns: ReadonlyArray<string>
  /** The CREATE statement that defines the table or view. */
  readonly sql: string
  readonly type: "table" | "view"
}

/** A table, index, view or trigger that differs between two schemas. */
export interface SchemaChange {
  readonly type: "table" | "index" | "view" | "trigger"
  readonly name: string
  /** `added` means that the object exists only in `database`, and `removed` that it exists only in `from`. */
  readonly change: "added" | "removed" | "changed"
  /** A diff of the CREATE statement, with one line per column. A line begins with `+` (only in `database`), `-` (only in `from`), or a space. */
  readonly lines: ReadonlyArray<string>
}

/** The differences between two schemas. The comparison ignores comments, whitespace, and the case and quoting of names. */
export interface SchemaDiff {
  /** The differences, with tables first, and then sorted by name. Empty if the schemas are the same. */
  readonly changes: ReadonlyArray<SchemaChange>
  /** Whether `from` has had a write since `database` was branched from it, also through other branches. Absent: it is no branch of `from`, or is older than release 0.5.0. */
  readonly originalChanged?: boolean
  /** Present if `database` stems from an earlier, deleted database of the name `from`. The present one may belong to another customer. */
  readonly originalDeleted?: boolean
}

/** Databases that differ from one template in the same way. */
export interface SchemaGroup {
  /** `behind`: they lack a migration. `ahead`: they have all, and more. `different`: they have the same migrations, and other definitions. `unknown`: the template was deleted, or no node has read one of the two schemas yet. */
  readonly state: "behind" | "different" | "ahead" | "unknown"
  /** Their template. If they lack only migrations of that template's own template, it is the latter. */
  readonly template: string
  /** The first 100 migrations that they lack. Null if the names could not be read now. */
  readonly missing: ReadonlyArray<string> | null
  readonly count: number
  /** Sorted. */
  readonly databases: ReadonlyArray<string>
}

/** How the selected databases stand to their templates. Branches and restored copies count only with `copies`, or if `match` names them. */
export interface BehindResult {
  /** Each database is in one of these. `without_template` includes the templates themselves. */
  readonly counts: {
    readonly upToDate: number
    readonly behind: number
    readonly different: number
    readonly ahead: number
    readonly unknown: number
    readonly withoutTemplate: number
  }
  /** The templates that they were compared with, sorted. */
  readonly templates: ReadonlyArray<string>
  /** How many of those that are up to date became so in the last minute: the pace of a running migration. */
  readonly migratedLastMinute: number
  /** The databases that are not up to date: the 1,000 largest groups. */
  readonly groups: ReadonlyArray<SchemaGroup>
}

/** An API key as its administrators see it, without the secret and the hash. */
export interface KeyInfo {
  /** The key's id. In the full API key, the id stands between `dbc_` and the secret. */
  readonly id: string
  /** The key's label, if it has a label. */
  readonly name?: string
  /** The database that the key is tied to, if any. Deleting this database revokes the key. */
  readonly database?: string
  /** The key's app. Empty for a key that is defined only in configuration files. */
  readonly app: string
  readonly scope: "read" | "write" | "admin" | null
  /** The databases that the key may access. Null means all databases of the app. */
  readonly databases: ReadonlyArray<string> | null
  readonly mayCreate: boolean
  /** The expiry time (RFC 3339). Null if the key never expires. */
  readonly expiresAt: string | null
  /** The creation time (RFC 3339). Null for a key that is defined only in configuration files. */
  readonly createdAt: string | null
  readonly createdBy: string
  /** True if the key was revoked, either directly or by the deletion of its database. */
  readonly revoked: boolean
}

/** The outcome of a sign-up. */
export interface CreateResult {
  readonly database: string
  /** False: an earlier call with the same `owner` and arguments has made it, and this one has left it as it is. */
  readonly created: boolean
  /** The key that was asked for. */
  readonly key?: KeyInfo
}

export interface ReplicaStatus {
  readonly peerId: string
  /** `active`, `stopped` (asleep), `starting`, `failed`, `lost`; `unreachable` when its node does not answer. */
  readonly status: string
  /** What it takes on disk, its log and snapshots included. */
  readonly sizeBytes: number | null
  /** RFC 3339. Null also when the node has served no query since its start. */
  readonly lastQuery: string | null
  /** What that query was: `execute`, `query`, … */
  readonly lastOperation: string | null
  /** The operations in progress. */
  readonly inFlight: number | null
  /** Why it does not agree to sleep. Null also when it sleeps, or would. */
  readonly awakeBecause: string | null
  /** Present while it has been applying one write for over 30 s. Later writes wait for that one. */
  readonly writeStuck?: true
  /** Both ports are 0 for a replica that has never run. */
  readonly httpPort: number
  readonly raftPort: number
  readonly leader: boolean
  /** Present while it is known to be damaged: what is wrong. With the status `lost` it is being replaced; otherwise it is kept. */
  readonly damage?: string
  /** Present while the replicas differ, and no majority agrees. */
  readonly differs?: true
  /** Present if its node has the log of pages from which embedded replicas sync. */
  readonly pageLog?: {
    readonly generation: number
    readonly sizeBytes: number
    /** RFC 3339. */
    readonly lastSync: string
  }
}

/** A replica that moves. */
export interface MoveStatus {
  /** The peer id of the node that the replica leaves. */
  readonly from: string
  /** The peer id of the node that gets it. */
  readonly to: string
}

/** The settings of one database, as the API shows them. */
export interface Settings {
  /** Idle time before the database sleeps, such as `30s`; 0 keeps it awake. Null: the default of the nodes. */
  readonly hibernationTimeout: null | string
  /** Bytes that rows and indexes may take; 0 for no limit. A change also takes `10MiB`. Null: the default of the nodes. */
  readonly maxSize: null | number
  /** Writes, imports and restores fail with `DATABASE_READ_ONLY`. */
  readonly readOnly: boolean
  /** A deletion or replacement fails with `DATABASE_PROTECTED`. */
  readonly protected: boolean
  /** A libSQL client's 42 is bound as an INTEGER, and not as 42.0. */
  readonly integerArguments: boolean
  /** When the nodes delete the database, as ISO 8601. A change also takes a duration from now, such as `2d`. Null: never. */
  readonly expiresAt: null | string
  /** In a change, labels that are not named stay. Null removes one, or all. */
  readonly labels: Readonly<Record<string, string>>
}

export interface DatabaseStatusResult {
  /** In a status the app's own name, in an inventory the full one: `myapp_users`. */
  readonly database: string
  /** Statuses that users see. */
  readonly status: "creating" | "active" | "hibernating" | "waking" | "unavailable"
  /** For people: `1 of 3 replicas up`. */
  readonly summary: string
  readonly replicasUp: number
  /** Those that are lost, failed or out of reach, or not there at all: above 0 somebody should look. */
  readonly replicasMissing: number
  /** How many replicas it should have. */
  readonly replicationFactor: number
  /** Why it does not sleep; null when it sleeps. */
  readonly awakeBecause: string | null
  readonly replicas: ReadonlyArray<ReplicaStatus>
  /** Only in an inventory. Absent if it has none. */
  readonly labels?: Readonly<Record<string, string>>
  readonly clusterId: string
  readonly rqliteVersion: string
  /** Present while the balancer or an operator moves one of its replicas. */
  readonly moving?: MoveStatus
  readonly settings: Settings
  /** The `max_size` that applies, its own or that of the nodes. Null: it has no limit. */
  readonly sizeLimitBytes: number | null
}

/** A database with all its settings. */
export interface SettingsResult {
  /** Idle time before the database sleeps, such as `30s`; 0 keeps it awake. Null: the default of the nodes. */
  readonly hibernationTimeout: null | string
  /** Bytes that rows and indexes may take; 0 for no limit. A change also takes `10MiB`. Null: the default of the nodes. */
  readonly maxSize: null | number
  /** Writes, imports and restores fail with `DATABASE_READ_ONLY`. */
  readonly readOnly: boolean
  /** A deletion or replacement fails with `DATABASE_PROTECTED`. */
  readonly protected: boolean
  /** A libSQL client's 42 is bound as an INTEGER, and not as 42.0. */
  readonly integerArguments: boolean
  /** When the nodes delete the database, as ISO 8601. A change also takes a duration from now, such as `2d`. Null: never. */
  readonly expiresAt: null | string
  /** In a change, labels that are not named stay. Null removes one, or all. */
  readonly labels: Readonly<Record<string, string>>
  readonly database: string
}

/** The result of a deletion. */
export interface DeleteResult {
  readonly deleted: true
  /** The valid keys whose lists have the name. They can open the next database of this name. Absent: there are none. */
  readonly keys?: ReadonlyArray<{
    /** The key's label, if it has a label. */
    readonly name?: string
    /** The key's id. In the full API key, the id stands between `dbc_` and the secret. */
    readonly id: string
  }>
}

/** Rows of one table whose foreign key names a row that does not exist. */
export interface OrphanRows {
  readonly table: string
  /** The table that they refer to. */
  readonly parent: string
  readonly rows: number
}

/** How much of a generation's history a copy holds. All replicas apply the same entry at the same index, so these two numbers order the copies of one generation without Raft's term and without a clock. */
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
  readonly takenAt: string
  /** What it takes in the store, compressed. */
  readonly storedBytes: number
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
    readonly peerId: string
    /** 0: of the leader, which had everything. */
    readonly rank: number
  }
}

/** The state that a restore or a branch has reached. */
export interface Reached {
  /** The database holds all writes up to this one. Absent: the backup names none. */
  readonly position?: string
  /** RFC 3339: when the source held this state. */
  readonly time: string
}

/** What an erasure has done, and what it has left. */
export interface ErasureReport {
  /** Ids of the keys out of whose lists it has taken the name. */
  readonly keys: ReadonlyArray<string>
  /** Branches, restored copies and their copies, sorted by name: the first 1,000. They still have rows of the database. */
  readonly copies: ReadonlyArray<{
    readonly database: string
    /** It was deleted, so only its backups and its replicas in quarantine have the rows. */
    readonly deleted: boolean
  }>
  /** With `with_copies`: the first 1,000 copies that it has erased too. The other lists then cover them as well. */
  readonly erasedCopies?: ReadonlyArray<string>
  /** Ids of other networks that have backups of this name in the store. */
  readonly otherNetworks: ReadonlyArray<string>
  /** The nodes that have not erased it yet. Each does so by itself when it can. */
  readonly pendingNodes: ReadonlyArray<{
    readonly peerId: string
    readonly name: string
  }>
}

/** A backup that cannot be restored. */
export interface DamagedBackup {
  /** RFC 3339. */
  readonly takenAt: string
  /** For people. */
  readonly reason: string
}

/** Why a node cannot back a database up. */
export interface BackupFailure {
  readonly peerId: string
  /** The name of the node, or its peer id if it has none. */
  readonly node: string
  /** For people. */
  readonly reason: string
}

/** The progress of a job, and in the end its result. */
export interface JobStatus {
  /** Internal tables of the file that the import left out, such as `_cf_KV`. */
  readonly leftOut?: ReadonlyArray<string>
  /** The import has kept these rows, as SQLite does. */
  readonly orphans?: ReadonlyArray<OrphanRows>
  /** One line for each guess about a text file, and for each kind of value that may surprise. */
  readonly notes?: ReadonlyArray<string>
  /** Names the job and its node, for requests that poll or cancel it. */
  readonly transfer: string
  /** The id of its job. Absent: the caller may not see it, or the SDK reports its own progress. */
  readonly job?: string
  /** The step that the job is in. The last is `done`, or `ready` for an export. */
  readonly phase: "copying" | "writing" | "ready" | "receiving" | "loading" | "checking" | "storing" | "fetching" | "replicating" | "erasing" | "done"
  /** Size of the file, or how much of it is done; null while that is not known. */
  readonly bytes: number | null
  /** How much of this phase is done, from 0 to 1; absent where nobody can tell. */
  readonly progress?: number
  /** What an import or a restore has brought, once it is `done`. */
  readonly tables?: number
  readonly rows?: number
  /** The backup that was made or restored, or the last backup that was checked, once that is `done`. */
  readonly backup?: BackupInfo
  /** The state that a restore or a branch holds, once it is `done`. */
  readonly reached?: Reached
  /** Whether a promotion has replaced writes that came after the branch was made. `notes` says so too. Absent: unknown, or no branch of the target. */
  readonly originalChanged?: boolean
  /** Present if the new database lacks a migration of its template. `notes` says so too. */
  readonly isBehind?: true
  /** What a purge has deleted from the store, once it is `done`. */
  readonly purged?: {
    readonly backups: number
    readonly segments: number
  }
  /** What an erasure has done and left, once it is `done`. */
  readonly erased?: ErasureReport
  /** False when the last backup held the very same already. */
  readonly isNew?: boolean
  /** What a check of backups has found, once it is `done`. */
  readonly checked?: number
  readonly damaged?: ReadonlyArray<DamagedBackup>
  /** Entries of the history that the check has replayed. */
  readonly replayed?: number
  /** Times that cannot be restored. `to` is null while no image has followed. */
  readonly gaps?: ReadonlyArray<{
    readonly from: string
    readonly to: string | null
  }>
  /** Nodes with a replica that cannot back the database up: its last backup may lack any number of changes. */
  readonly failures?: ReadonlyArray<BackupFailure>
}

/** What an erasure with copies would do now. */
export interface ErasurePreview {
  /** The copies that it would erase too, sorted by name: the first 1,000. */
  readonly erasedCopies: ReadonlyArray<string>
  /** How many copies it would erase. */
  readonly erasedCount: number
  /** The first 1,000 copies that it would leave. */
  readonly copies: ReadonlyArray<{
    readonly database: string
    /** It was deleted, so only its backups and its replicas in quarantine have the rows. */
    readonly deleted: boolean
  }>
}

/** All statements of a database that differ only in their values. */
export interface StatementUsage {
  /** The SQL with `?` in place of each literal and parameter. */
  readonly fingerprint: string
  readonly count: number
  readonly errors: number
  /** Rows returned or changed. */
  readonly rows: number
  /** The time that SQLite has worked on them. */
  readonly ownMs: number
  /** The time inside the nodes: also the waits for a wake, a lock, other nodes and the commit. */
  readonly totalMs: number
  /** Of that time. */
  readonly p99Ms: number
  /** Whether SQLite's plan reads a whole table. Null: the plan is not known. */
  readonly fullScan: boolean | null
  /** The steps of that plan, with two spaces for each level of the tree. */
  readonly plan: ReadonlyArray<string> | null
}

/** The usage of one database, summed over the nodes. */
export interface UsageResult {
  /** Statements that changed nothing. */
  readonly reads: number
  /** Statements that may change something. */
  readonly writes: number
  /** Statements that failed. They also count as reads or writes. */
  readonly errors: number
  readonly rowsReturned: number
  readonly rowsChanged: number
  /** Time inside the nodes, of all requests together. */
  readonly timeMs: number
  readonly secondsAwake: number
  readonly wakes: number
  /** The app's own name. */
  readonly database: string
  /** RFC 3339. The counts are complete from this time on: the latest start of a node. */
  readonly since: string
  /** The top statements, by default those with the most own time. */
  readonly statements: ReadonlyArray<StatementUsage>
  /** Peer ids of members that did not answer. Their counts are missing. */
  readonly silentNodes: ReadonlyArray<string>
}

/** One database in a list. */
export interface DatabaseSummary {
  /** Statements that changed nothing. */
  readonly reads: number
  /** Statements that may change something. */
  readonly writes: number
  /** Statements that failed. They also count as reads or writes. */
  readonly errors: number
  readonly rowsReturned: number
  readonly rowsChanged: number
  /** Time inside the nodes, of all requests together. */
  readonly timeMs: number
  readonly secondsAwake: number
  readonly wakes: number
  readonly app: string
  /** The app's own name. */
  readonly database: string
  /** Statuses that users see. */
  readonly status: "creating" | "active" | "hibernating" | "waking" | "unavailable"
  /** For people: `1 of 3 replicas up`. */
  readonly summary: string
  readonly replicasUp: number
  readonly replicationFactor: number
  /** Why it does not sleep; null when it sleeps. */
  readonly awakeBecause: string | null
  /** The SQLite file of the largest replica. Null: no node with a replica answered. */
  readonly dataBytes: number | null
  /** All other files of that replica: Raft's log and snapshots. */
  readonly logBytes: number | null
  /** RFC 3339. Null: no query since the nodes started. */
  readonly lastQuery: string | null
  /** Absent if it has none. */
  readonly labels?: Readonly<Record<string, string>>
}

/** One page of the databases. */
export interface DatabasePage {
  /** The `cursor` of the next page; null on the last. Absent if the request had no filter, limit or cursor. */
  readonly nextCursor?: string | null
  readonly databases: ReadonlyArray<DatabaseSummary>
  /** Databases that match, on all pages. */
  readonly total: number
  /** Peer ids of members that did not answer. */
  readonly silentNodes: ReadonlyArray<string>
}

/** What happened in one step of time. */
export interface ActivityPoint {
  /** RFC 3339: the beginning of the step. */
  readonly at: string
  /** Seconds that the point covers. The last one is not complete yet; 0 before the nodes started. */
  readonly seconds: number
  /** Requests that ran SQL. */
  readonly requests: number
  readonly errors: number
  /** Null without requests. */
  readonly p50Ms: number | null
  readonly p99Ms: number | null
  /** The most databases that were awake at one time. */
  readonly awake: number
  readonly wakes: number
  /** The mean time of these wakes. Null without wakes. */
  readonly wakeMs: number | null
}

/** The last hour or day of one app or of all, summed over the nodes. */
export interface ActivityResult {
  readonly stepSeconds: number
  /** The oldest first. */
  readonly points: ReadonlyArray<ActivityPoint>
  /** Peer ids of members that did not answer. */
  readonly silentNodes: ReadonlyArray<string>
}

/** Something that an operator should act on. */
export interface Problem {
  /** The name of its alert in `configs/prometheus/alerts.yml`: `DbclusterNodeDown`. */
  readonly condition: string
  readonly severity: "critical" | "warning"
  /** One sentence: what is wrong. */
  readonly summary: string
  /** One or two sentences: what to do. Commands stand in backticks. */
  readonly nextStep: string
  /** RFC 3339: since when the node that answers has seen it. */
  readonly since: string
  /** Peer id of the node that it is about. */
  readonly node?: string
}

/** The routine scrub of one node. */
export interface NodeScrub {
  readonly peerId: string
  readonly name: string
  /** `database.scrub_interval` of the node. 0: its routine scrub is off. */
  readonly intervalSeconds: number
  /** The node has verified each of its replicas within this time. Null: it has not verified all of them yet. */
  readonly ageSeconds: number | null
  /** Replicas that the last pass could not verify. The node keeps trying them. */
  readonly unverified: number
  /** Present during a pass: how many of its replicas the node has visited. */
  readonly pass?: {
    readonly visited: number
    readonly total: number
  }
}

/** A scrub that an operator has requested. Its numbers count replicas, on the nodes that answer. */
export interface RequestedScrub {
  readonly id: string
  /** The full name. Absent: all databases. */
  readonly database?: string
  /** RFC 3339. */
  readonly startedAt: string
  /** `ended`: no node that answers works on it any more. */
  readonly state: "running" | "ended" | "cancelled"
  readonly total: number
  readonly sound: number
  /** A damaged file was rewritten from the replica's own second copy. */
  readonly mended: number
  readonly damaged: number
  /** The replicas of the database differ, and no majority agrees. */
  readonly differing: number
  /** Those that could not be verified. While the scrub runs, they are tried again. */
  readonly unverified: number
  /** The full names of their databases, the first 20. */
  readonly unverifiedDatabases: ReadonlyArray<string>
  /** Peer ids of nodes that should take part, and do not answer or never got the request. */
  readonly missingNodes: ReadonlyArray<string>
}

/** A database that has a damaged replica now, or replicas that differ or cannot be compared. */
export interface DamagedDatabase {
  /** The full name. */
  readonly database: string
  /** `repairing`: a sound replica replaces the damaged one. `no_majority`: a sound replica is left, and needs a recovery. `no_sound_copy`: the damaged files are kept. `differing`: the replicas differ, and no majority agrees. `uncompared`: the comparison of a replica keeps failing. */
  readonly state: "repairing" | "no_majority" | "no_sound_copy" | "differing" | "uncompared"
  /** Peer ids of the nodes with those replicas. */
  readonly nodes: ReadonlyArray<string>
  /** What is wrong with the first damaged replica. */
  readonly finding?: string
}

/** Damage that a node has found in one of its replicas, and what became of it. */
export interface DamageRepair {
  /** When the node found the damage. */
  readonly at: string
  /** The full name. */
  readonly database: string
  /** The peer id. */
  readonly node: string
  readonly finding: string
  /** `mended`: the file was rewritten from the replica's own second copy. `replacing`, `replaced`: from another replica. `kept`: no sound replica exists. `dropped`: the database was deleted or restored before a repair. */
  readonly outcome: "mended" | "replacing" | "replaced" | "kept" | "dropped"
}

/** How recently the replicas were verified, and which damage the nodes have found. */
export interface ScrubStatus {
  /** The largest `age_seconds` of the nodes that answer. Null: one of them has not verified all its replicas yet. */
  readonly oldestAgeSeconds: number | null
  readonly nodes: ReadonlyArray<NodeScrub>
  /** The newest first. */
  readonly requested: ReadonlyArray<RequestedScrub>
  /** The worst first, at most 100. */
  readonly damaged: ReadonlyArray<DamagedDatabase>
  /** The newest first, at most 50. */
  readonly repairs: ReadonlyArray<DamageRepair>
  /** Peer ids of members that did not answer. */
  readonly silentNodes: ReadonlyArray<string>
}

/** Something that happened to a database or a node. */
export interface NetworkEvent {
  /** RFC 3339, by the clock of the node that saw it. */
  readonly at: string
  /** Later releases may add kinds. */
  readonly kind: "created" | "deleted" | "slept" | "woke" | "replica_moved" | "node_joined" | "node_down" | "node_up" | "node_draining" | "node_forgotten"
  /** For people. It does not repeat the name of the database: `woke up`, `moved from db1 to db4`, `db2 is down`. */
  readonly text: string
  readonly app?: string
  /** The app's own name. */
  readonly database?: string
  /** Peer id of the node that it is about. */
  readonly node?: string
}

/** Whether all is well, for the databases that the caller may see. */
export interface OverviewResult {
  /** `214 databases are healthy, 12 are awake` */
  readonly summary: string
  readonly databases: {
    readonly total: number
    /** All their replicas are up, awake or asleep. */
    readonly healthy: number
    readonly awake: number
    /** They work, and lack a replica. */
    readonly degraded: number
    /** A majority of their replicas is missing, or stuck in a write. */
    readonly unavailable: number
  }
  readonly nodes: {
    readonly total: number
    readonly up: number
  }
  /** The worst first. Empty when all is well. */
  readonly problems: ReadonlyArray<Problem>
  /** Risky settings of nodes, each with its next step. Only for operators, and absent if there are none. */
  readonly warnings?: ReadonlyArray<string>
  /** The last scheduled test of a restore, by any node. Only for operators, and absent before the first. */
  readonly restoreTest?: {
    /** RFC 3339. */
    readonly at: string
    readonly passed: boolean
    /** How many databases have failed their last test. `problems` names them. */
    readonly failing: number
  }
  /** Only for operators. */
  readonly scrub?: ScrubStatus
  /** The newest first, at most 50. */
  readonly events: ReadonlyArray<NetworkEvent>
}

/** The replicas on one node. The two fields have one entry for each replica. */
export interface NodeReplicas {
  readonly peerId: string
  /** Indexes into `ReplicaMap.databases`, ascending. */
  readonly databases: ReadonlyArray<number>
  /** `L`: awake, and leads. `a`: awake. `s`: asleep. `w`: starting or waking. `x`: failed, lost or out of reach. */
  readonly states: string
}

/** Where each replica is, in a form that stays small with 10,000 databases. */
export interface ReplicaMap {
  /** The `cursor` of the next page; null on the last. Absent if the request had no filter, limit or cursor. */
  readonly nextCursor?: string | null
  /** Full names (`myapp_users`), sorted. */
  readonly databases: ReadonlyArray<string>
  /** Every member of the network. */
  readonly nodes: ReadonlyArray<NodeReplicas>
}

/** The identity and the permissions of a request's credential. */
export interface WhoamiResult {
  readonly app: string
  /** What a credential may do. `write` includes `read`, and `admin` includes both. */
  readonly scope: "read" | "write" | "admin"
  /** The caller's identity. For an API key, this is `key:` followed by the key's id. For a token, it is the token's subject. */
  readonly subject: string
  /** The databases that the credential may access. Null means all databases of the app. */
  readonly databases: ReadonlyArray<string> | null
  readonly mayCreate: boolean
  /** Whether the caller is an operator. An operator has the cluster key. */
  readonly operator: boolean
  /** RFC 3339: the time of the network. Count durations from it, because your own clock may be wrong. Nodes before 0.7.0 omit it. */
  readonly time?: string
  /** Present for a narrow token, which only reads and writes rows. */
  readonly rowsOnly?: true
  /** The only tables that a narrow token may use, in lower case. */
  readonly tables?: ReadonlyArray<string>
}

/** A short-lived token for one database. */
export interface TokenInfo {
  /** The token, which is a secret. Send it as you would send an API key. */
  readonly token: string
  readonly database: string
  readonly scope: "read" | "write"
  /** The expiry time (RFC 3339). */
  readonly expiresAt: string
  /** Present for a narrow token, which only reads and writes rows. */
  readonly rowsOnly?: true
  /** The only tables that a narrow token may use, in lower case. */
  readonly tables?: ReadonlyArray<string>
}

/** An error as it travels: in frames between nodes and clients, and under `error` in HTTP bodies. */
export interface ErrorBody {
  readonly code: string
  readonly message: string
  readonly hint?: string
  readonly requestId?: string
  readonly statementIndex?: number
  readonly details?: Readonly<Record<string, unknown>>
}

/** A job, as its node has stored it. */
export interface JobInfo {
  readonly job: string
  /** The request of a sign-up waits for its job, so `create` is none of `JOB_KINDS`. */
  readonly kind: "export" | "import" | "backup" | "checkBackups" | "restore" | "branch" | "promote" | "purgeHistory" | "erase" | "create"
  readonly app: string
  /** The database that it makes or works on, as the app knows it. */
  readonly database: string
  /** The database that a restore, a branch, a promotion or a sign-up reads. */
  readonly source?: string
  /** The generation that `database` had when the job began, or was to get next. Absent: 1. */
  readonly generation?: number
  /** A hash of its request, if the caller chose the id. It tells a retry from another request. */
  readonly digest?: string
  readonly state: "running" | "done" | "failed"
  /** RFC 3339. */
  readonly startedAt: string
  /** RFC 3339. Null while it runs. */
  readonly endedAt: string | null
  /** Its progress, and in the end its result. */
  readonly status: JobStatus
  /** Why it failed. */
  readonly error?: ErrorBody
}

/** The jobs that run, then those that have ended; the newest first. */
export interface JobList {
  readonly jobs: ReadonlyArray<JobInfo>
  /** Peer ids of the nodes that did not answer. Their jobs are missing. */
  readonly unreachable: ReadonlyArray<string>
}

/** The backups of one database together. */
export interface BackupSummary {
  /** The full name: `myapp_users`. */
  readonly database: string
  /** Whether there is a database of this name now. */
  readonly exists: boolean
  readonly backups: number
  readonly storedBytes: number
  /** Null: there is none. */
  readonly last: BackupInfo | null
}

/** The state of a database that a restore would produce. */
export interface RestorePreview {
  /** The time at which the database had this state (RFC 3339). */
  readonly time: string
  readonly generation: number
  /** True if the state comes from a database that has since been deleted or replaced, or from an earlier network. */
  readonly hasEnded: boolean
  /** True if this state is known to be current: the database has had no write since `time`. */
  readonly isPresent: boolean
  /** Messages that explain how the restored data would differ from the data at the requested time. */
  readonly notes: ReadonlyArray<string>
}

/** A write in a history. */
export interface HistoryEntry {
  /** Such as `key:ID`, as in the audit log. Null: unknown, or the node itself. */
  readonly caller: string | null
  /** Unless `values` are requested, it has `?` in place of each literal. */
  readonly sql: string
  /** Only if `values` are requested and the statement has arguments. Each is a SQL literal: `'Ada'`, `42`, `x'00'`. */
  readonly args?: ReadonlyArray<string> | Readonly<Record<string, string>>
  /** `rolled_back`: another statement of its transaction failed. `unknown`: the leader's node did not see the result. */
  readonly outcome: "applied" | "failed" | "rolled_back" | "unknown"
  /** Rows that it changed. Null: unknown, or it was not applied. */
  readonly rows: number | null
  /** The code of its error, if it failed. */
  readonly error?: string
  readonly position: string
  /** RFC 3339, by the clock of the leader's node. */
  readonly time: string
}

/** A time whose writes the store lacks. The borders themselves can be restored. */
export interface HistoryGap {
  /** RFC 3339. */
  readonly from: string
  /** RFC 3339. Null: no image has followed yet. */
  readonly to: string | null
}

/** A page of a history. */
export interface HistoryPage {
  /** The newest first. Writes that were committed together have the same position. */
  readonly entries: ReadonlyArray<HistoryEntry>
  /** The gaps in the part of the history that this page covers, the newest first. */
  readonly gaps: ReadonlyArray<HistoryGap>
  /** Leads to older writes; null on the last page. A page that has one may be empty: it searches for a limited time. */
  readonly cursor: string | null
}

export interface NodeStatus {
  /** `node.zone` of its configuration. */
  readonly zone?: string
  /** Present while its disk is nearly full: it takes no new replicas. */
  readonly diskLow?: true
  /** Whether its balancer is switched off, waits for its turn, or moves a replica. Absent: it has nothing to move. */
  readonly balancer?: "off" | "waiting" | "moving"
  readonly peerId: string
  /** `node.name` of its configuration, by default its host name. */
  readonly name: string
  /** Host name or IP address by which the other nodes reach it. */
  readonly address: string
  readonly health: "healthy" | "suspect" | "unhealthy"
  /** RFC 3339 by the asked node's clock; null when it has not been seen since that node's start. */
  readonly lastSeen: string | null
  readonly databases: number
  readonly maxDatabases: number
  /** Replicas that are awake there. Absent, like `max_awake`, until the node has reported them. */
  readonly awake?: number
  readonly maxAwake?: number
  readonly rqliteVersion: string
  /** Its release of dbcluster. Absent: the node that was asked has no record of this one yet. */
  readonly version?: string
  /** The newest level that this release knows. */
  readonly level?: number
  /** Present while an operator is emptying it. */
  readonly draining?: true
  /** Told to operators of a node that is being emptied: databases with a replica there, by full name, the first 100. */
  readonly leaving?: ReadonlyArray<string>
  /** For operators, of a drained node without replicas. Absent also if it does not answer. */
  readonly quarantine?: {
    /** Directories that it deletes once their databases have all replicas. */
    readonly waiting: number
    /** Databases of which it may have the only copy, by full name, the first 100. It keeps those. */
    readonly kept: ReadonlyArray<string>
  }
}

/** Databases that lack a replica, or have one on a node that is being drained. Each is counted by one node. */
export interface RepairProgress {
  /** They sleep until their turn comes. */
  readonly waiting: number
  readonly running: number
  /** They cannot be repaired now. */
  readonly stuck: number
  /** They were repaired. A node forgets this number a minute after its last repair. */
  readonly done: number
  /** Why one of them is stuck. */
  readonly reason?: string
}

/** The network as one node sees it. */
export interface NetworkStatus {
  readonly nodes: ReadonlyArray<NodeStatus>
  /** The level in use (docs/upgrading.md). */
  readonly level: number
  /** The sum over the nodes that answer. Absent: nothing is to repair. */
  readonly repairs?: RepairProgress
  /** What applies on the asked node to a database without its own setting. Absent: see `waiting`. */
  readonly defaultSettings?: {
    /** A duration such as `1m`. With `0`, databases stay awake. */
    readonly hibernationTimeout: string
    /** In bytes. 0 means no limit. */
    readonly maxSize: number
  }
  /** Present where the node that was asked is not admitted yet, or waits for the upgrade of its network: why, and what to do. */
  readonly waiting?: {
    readonly reason: string
    readonly advice: string
  }
}

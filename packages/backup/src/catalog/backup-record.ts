import { SettingValuesSchema } from '@dbcluster/protocol'
import { type Static, Type } from '@sinclair/typebox'

/** Raised when an older version could not restore what a newer one writes. */
export const BACKUP_FORMAT = 1

/** As the `position` of a record in memory: the record names none, so each note fits it. */
export const ANY_POSITION = '*'

/** The last write in the log up to an image. With only an index: the log had no write after that index, and was cut there. */
const LastWriteSchema = Type.Object({
  index: Type.Integer({ minimum: 0 }),
  term: Type.Optional(Type.Integer()),
  /** The time of the entry as the log has it. It identifies the entry, and need not be true. */
  machine_ms: Type.Optional(Type.Number()),
})
export type LastWrite = Static<typeof LastWriteSchema>

/**
 * What is stored beside the copy of a database. Fields may be added; a reader ignores those that it does not know.
 */
export const BackupRecordSchema = Type.Object({
  format: Type.Integer({ minimum: 1 }),
  /** The key of this record. */
  key: Type.String(),
  /** What the key of its note says, such as `r0-i1234-image`. Absent: the note has no position. */
  position: Type.Optional(Type.String()),
  database: Type.String(),
  generation: Type.Integer({ minimum: 1 }),
  cluster_id: Type.String(),
  /** The id of the life that this generation belongs to. Absent: it is unknown. */
  life_id: Type.Optional(Type.String()),
  /** When the last earlier life of the name has ended. Absent: none is known. */
  earlier_end_ms: Type.Optional(Type.Integer()),
  /** RFC 3339. */
  taken_at: Type.String(),
  /** The earliest time that `taken_at` can stand for. Absent: no earlier time is known. */
  not_before_ms: Type.Optional(Type.Number()),
  /** The awake period after which the database slept when it was copied; absent: it was awake, or had never been. */
  asleep_since_run: Type.Optional(Type.Integer({ minimum: 1 })),
  replication_factor: Type.Integer({ minimum: 1 }),
  foreign_keys: Type.Boolean(),
  rqlite_major: Type.Integer({ minimum: 1 }),
  /** Of the rqlited that wrote an image, such as `3.45.1`. Absent: the backup is no image. */
  sqlite_version: Type.Optional(Type.String()),
  /** Absent: the backup is no image, or its last write is unknown. */
  last_write: Type.Optional(LastWriteSchema),
  /** The random number that the last write has set. Absent: it is unknown, as when the node kept a history. */
  data_version: Type.Optional(Type.Integer()),
  /** The database's own settings. Absent: it had none. */
  settings: Type.Optional(SettingValuesSchema),
  /** SQLite's schema cookie, which each change of the schema raises. */
  schema_version: Type.Integer({ minimum: 0 }),
  /** Of the SQLite file, before compression. */
  bytes: Type.Integer({ minimum: 0 }),
  sha256: Type.String({ pattern: '^[0-9a-f]{64}$' }),
  /** Of the compressed file. */
  stored_bytes: Type.Integer({ minimum: 1 }),
})
export type BackupRecord = Static<typeof BackupRecordSchema>

/** What the maker of a backup says about the database; the rest follows from the file. */
export type AboutCopy = Omit<
  BackupRecord,
  'format' | 'key' | 'position' | 'taken_at' | 'schema_version' | 'bytes' | 'sha256' | 'stored_bytes'
>

import { DATABASE_HEADER, isDatabaseHeader, JOURNAL_MODE } from '@dbcluster/base'
import { type Engine, OWNERS_APPLICATION_ID, originalDefinition, storeApplicationId } from '@dbcluster/sql'
import { type Database, firstValue } from '../open-database.js'
import type { OnNote } from '../text/line-error.js'
import { headOf } from '../text/text-file.js'
import { isBackupWithDataVersion } from '../upgrader.js'
import { schemaObjects } from './schema-objects.js'

/** The SQLite of the rqlited that comes with dbcluster. */
const WRITER_OF_REPLICAS = '3.45.1'

/** Where an imported database came from. */
export interface Origin {
  /** Path of the file as it arrived, but without gzip. */
  readonly from: string
  readonly engine: Engine
  /** It was compressed as backups are. */
  readonly mayBeBackup: boolean
  readonly onNote: OnNote
}

/** The `application_id` that the owner of a stored database has set, or 0. */
export const ownersApplicationId = (database: Database): number => Number(firstValue(database, OWNERS_APPLICATION_ID))

/**
 * The owner's `application_id` of an imported file. A replica's file, an image and an old backup have the data version in their header, and
 * the owner's number in its stored form, if there is one.
 */
export const importedApplicationId = (database: Database, origin: Origin): number => {
  const stored = ownersApplicationId(database)
  const id = stored || Number(firstValue(database, 'PRAGMA application_id'))
  if (stored !== 0 || id <= 0 || !hasDataVersion(database, origin)) return id
  origin.onNote(
    `the file seems to be a replica or a backup of dbcluster, so its application_id was left out; PRAGMA application_id = ${id} sets it`,
  )
  return 0
}

/** Nothing marks such a file, so this goes by the traces in its header. */
const hasDataVersion = (database: Database, { from, engine, mayBeBackup }: Origin): boolean => {
  const head = headOf({ path: from, encoding: 'utf-8', start: 0 })
  if (!isDatabaseHeader(head)) return false
  if (schemaObjects(database).some(({ sql }) => originalDefinition(sql) !== sql)) return true
  const { applicationIdAt: idAt, writerVersionAt, journalModeAt } = DATABASE_HEADER
  // People choose small numbers, or letters such as GPKG. Only the oldest data versions can look like that, one in 70.
  if (head[idAt] === 0 || /^\w{4}$/.test(head.toString('latin1', idAt, idAt + 4))) return false
  const number = head.readUInt32BE(writerVersionAt)
  const writer = [1e6, 1e3, 1].map((unit) => Math.floor(number / unit) % 1e3).join('.')
  const usesLog = head[journalModeAt] === JOURNAL_MODE.wal
  return usesLog
    ? [WRITER_OF_REPLICAS, engine.version].includes(writer)
    : mayBeBackup && isBackupWithDataVersion(writer)
}

/** Stores the owner's number as replicas do, and leaves the header to the data version. */
export const keepApplicationId = (database: Database, id: number): void =>
  database.exec([...storeApplicationId(id), 'PRAGMA application_id = 0'].join(';'))

import { refusalIfProtected, refusalIfReadOnly, settingsOf } from '@dbcluster/metadata'
import type { DatabaseRecord } from '@dbcluster/protocol'
import type { DatabaseComponents } from './components.js'

/** The `max_size` that applies to a database on this node; 0 if it has none. */
export const sizeLimitOf = (
  { maxSizeBytes }: Pick<DatabaseComponents, 'maxSizeBytes'>,
  record: DatabaseRecord | undefined,
): number => settingsOf(record).maxSizeBytes ?? maxSizeBytes

/** Throws if the database is set to read-only. @throws DbClusterError `DATABASE_READ_ONLY` */
export const checkWritable = (record: DatabaseRecord | undefined): void => {
  const error = refusalIfReadOnly(record)
  if (error !== undefined) throw error
}

/** Throws if the database is protected against deletion and replacement. @throws DbClusterError `DATABASE_PROTECTED` */
export const checkUnprotected = (record: DatabaseRecord): void => {
  const error = refusalIfProtected(record)
  if (error !== undefined) throw error
}

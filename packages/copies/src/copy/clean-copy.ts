import { FULL_TEXT_TABLES, mergeFullText } from '@dbcluster/sql/internal'
import type { JobContext, Jobs } from '../jobs.js'
import { openDatabase, rowsOf } from '../open-database.js'

/** Writes an image again without the remains of deleted rows. Unlike `VACUUM`, `VACUUM INTO` keeps all rowids. */
export const cleanCopy = ({ copy }: Jobs['cleanCopy'], { result }: JobContext): undefined => {
  const from = openDatabase(copy, { defensive: false })
  // Otherwise a log would stay beside the file if this process is killed.
  from.exec('PRAGMA journal_mode = OFF')
  for (const [table] of rowsOf<[string]>(from, FULL_TEXT_TABLES)) from.exec(mergeFullText(table))
  from.prepare('VACUUM INTO ?').run(result)
  from.close()
  const written = openDatabase(result, { defensive: false })
  written.exec('PRAGMA journal_mode = WAL; PRAGMA wal_checkpoint(TRUNCATE)')
  written.close()
}

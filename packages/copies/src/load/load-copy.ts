import { openDatabase } from '../open-database.js'
import type { JobContext, JobResults, Jobs } from '../process/jobs.js'
import { dropInternalTables } from '../schema/internal-tables.js'
import { replaceTexts, schemaObjects } from '../schema/schema-objects.js'
import { storedSchema } from '../schema/stored-schema.js'
import { refuseDamage, refuseFindings } from './check-content.js'
import { countRows } from './count-rows.js'
import { refuseForeignFile } from './foreign-file.js'
import { loadSqlText } from './load-sql-text.js'
import { isSqliteFile, loadSqliteFile } from './load-sqlite-file.js'

/** Makes a database for replicas from a file. Runs in a process of its own. */
export const loadCopy = ({ from }: Jobs['loadCopy'], place: JobContext): JobResults['loadCopy'] => {
  let skipped: readonly string[] = []
  if (isSqliteFile(from)) loadSqliteFile(from, place)
  else {
    refuseForeignFile(from)
    skipped = loadSqlText(from, place)
  }
  place.onProgress({ phase: 'checking' })
  const database = openDatabase(place.result, { defensive: true })
  // Triggers and views of the file must not call functions with side effects.
  database.exec('PRAGMA trusted_schema = OFF')
  const leftOut = [...new Set([...skipped, ...dropInternalTables(database)])].sort()
  refuseDamage(database)
  const objects = schemaObjects(database)
  const { texts, findings } = storedSchema(objects)
  refuseFindings(database, findings)
  const found = countRows(database)
  replaceTexts(database, objects, texts)
  database.close()
  return leftOut.length === 0 ? found : { ...found, left_out: leftOut }
}

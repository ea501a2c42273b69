import { addLibsqlFunctions } from '@dbcluster/reader'
import { rebuildIndexes } from '../load/check-for-rqlited.js'
import { openDatabase } from '../open-database.js'
import { ownersApplicationId } from '../schema/application-id.js'
import { computedIndexes } from '../schema/computed-indexes.js'
import { dropOwnTables } from '../schema/internal-tables.js'
import { replaceTexts, schemaObjects } from '../schema/schema-objects.js'
import { exportedDefinition } from '../schema/vector-indexes.js'

/** Writes a copy as a SQLite file that any SQLite opens, as small as its rows allow. */
export const writeSqliteFile = (copy: string, to: string): void => {
  const from = openDatabase(copy, { readOnly: true })
  from.prepare('VACUUM INTO ?').run(to)
  from.close()
  const written = openDatabase(to, { defensive: false })
  // The original text of an index or a generated column may call them.
  addLibsqlFunctions(written)
  written.exec(`PRAGMA application_id=${ownersApplicationId(written)}`)
  dropOwnTables(written)
  const objects = schemaObjects(written)
  const texts = objects.map(({ sql }) => exportedDefinition(sql))
  replaceTexts(written, objects, texts)
  // Their entries are those of the stored form and of rqlited's SQLite. An index that cannot be computed again stays as it is.
  rebuildIndexes(written, computedIndexes(written))
  written.close()
}

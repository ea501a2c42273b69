import { originalDefinition } from '@dbcluster/sql'
import { openDatabase } from '../open-database.js'
import { ownersApplicationId } from '../schema/application-id.js'
import { dropOwnTables } from '../schema/internal-tables.js'
import { replaceTexts, schemaObjects } from '../schema/schema-objects.js'

/** Writes a copy as a SQLite file that any SQLite opens, as small as its rows allow. */
export const writeSqliteFile = (copy: string, to: string): void => {
  const from = openDatabase(copy, { readOnly: true })
  from.prepare('VACUUM INTO ?').run(to)
  from.close()
  const written = openDatabase(to)
  written.exec(`PRAGMA application_id=${ownersApplicationId(written)}`)
  dropOwnTables(written)
  const objects = schemaObjects(written)
  const texts = objects.map(({ sql }) => originalDefinition(sql))
  replaceTexts(written, objects, texts)
  written.close()
}

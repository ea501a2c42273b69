import { originalDefinition } from '@dbcluster/sql'
import { openDatabase } from '../open-database.js'
import { dropOwnTables } from '../schema/internal-tables.js'
import { replaceTexts, schemaObjects } from '../schema/schema-objects.js'

/** Writes a copy as a SQLite file that any SQLite opens, as small as its rows allow. */
export const writeSqliteFile = (copy: string, to: string): void => {
  const from = openDatabase(copy, { readOnly: true })
  from.prepare('VACUUM INTO ?').run(to)
  from.close()
  const written = openDatabase(to)
  dropOwnTables(written)
  // dbcluster keeps its data version in the application id. An export must not carry it.
  written.exec('PRAGMA application_id=0')
  const objects = schemaObjects(written)
  const texts = objects.map(({ sql }) => originalDefinition(sql))
  replaceTexts(written, objects, texts)
  written.close()
}

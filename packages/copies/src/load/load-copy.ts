import { renameSync } from 'node:fs'
import {
  CREATE_POOL,
  calledFunctions,
  isOlder,
  isVectorIndex,
  OLDEST_ENGINE,
  originalDefinition,
  usesPool,
} from '@dbcluster/sql'
import type { JobContext, JobResults, Jobs } from '../jobs.js'
import { type Database, openDatabase } from '../open-database.js'
import { importedApplicationId, keepApplicationId } from '../schema/application-id.js'
import { computedIndexes, computedIndexesOf } from '../schema/computed-indexes.js'
import { dropInternalTables } from '../schema/internal-tables.js'
import { replaceTexts, type SchemaObject, schemaObjects } from '../schema/schema-objects.js'
import { checkSchemaSize } from '../schema/schema-size.js'
import { storedSchema } from '../schema/stored-schema.js'
import { storeVectorIndexes } from '../schema/vector-indexes.js'
import { sqlSource } from '../text/sql-source.js'
import { mendOrRefuseDamage, refuseDamage, refuseFindings } from './check-content.js'
import { rebuildIndexes, unreadableDefinitions } from './check-for-rqlited.js'
import { countRows } from './count-rows.js'
import { loadCsv } from './load-csv.js'
import { loadSqlText } from './load-sql-text.js'
import { isSqliteFile, loadSqliteFile } from './load-sqlite-file.js'
import { orphanRows } from './orphan-rows.js'
import { textFormat } from './text-format.js'

/** Notes that a result lists. A file with many columns can have one for each. */
const NOTES_MAX = 100

/** Makes a database for replicas from a file. Runs in a process of its own. */
export const loadCopy = (
  { from, settings = {}, defaultTable, engine = OLDEST_ENGINE, mayBeBackup = false }: Jobs['loadCopy'],
  context: JobContext,
): JobResults['loadCopy'] => {
  const notes: string[] = []
  const onNote = (note: string): void => void notes.push(note)
  let skipped: readonly string[] = []
  if (isSqliteFile(from)) loadSqliteFile(from, context, onNote)
  else if (textFormat(from, settings) === 'csv')
    loadCsv(from, { table: defaultTable, ...settings }, { ...context, onNote })
  else skipped = loadSqlText(sqlSource(from, settings.encoding, onNote), context, onNote)
  context.onProgress({ phase: 'checking' })
  const database = openDatabase(context.result, { defensive: true })
  // Triggers and views of the file must not call functions with side effects.
  database.exec('PRAGMA trusted_schema = OFF')
  const applicationId = importedApplicationId(database, { from, engine, mayBeBackup, onNote })
  const leftOut = [...new Set([...skipped, ...dropInternalTables(database)])].sort()
  checkSchemaSize(database)
  const loaded = schemaObjects(database)
  const stored = storedSchema(loaded, engine)
  // The check of the pages would fail at an index with a function that this connection lacks.
  refuseFindings(stored.findings)
  refuseFindings(storeVectorIndexes(database, loaded, stored.texts))
  stored.notes.forEach(onNote)
  const objects = loaded.filter(({ sql }) => !isVectorIndex(sql))
  const texts = stored.texts.filter((_, at) => !isVectorIndex(loaded[at]?.sql ?? ''))
  storeUuidCallers(database, objects, texts)
  const stale = mendOrRefuseDamage(database, onNote)
  const orphans = orphanRows(database, onNote)
  const found = countRows(database)
  if (texts.some(usesPool)) database.exec(CREATE_POOL.join(';'))
  database.enableDefensive(false)
  replaceTexts(database, objects, texts)
  database.enableDefensive(true)
  // The stored form of a definition can be longer.
  checkSchemaSize(database)
  refuseFindings(unreadableDefinitions(database, engine))
  const changed = objects.filter(({ sql }, at) => sql !== texts[at])
  refuseFindings(rebuildIndexes(database, [...stale, ...computedIndexesOf(database, changed)]))
  // A forged stored form can stand for other columns or keys than the file has.
  if (changed.some(({ sql }) => originalDefinition(sql) !== sql)) refuseDamage(database)
  const computed = isOlder(engine.version, '3.53.0') ? computedIndexes(database) : []
  keepApplicationId(database, applicationId)
  // The graph of a libSQL index is many times as large as its table. A plain VACUUM could change rowids.
  const shrinks = objects.length < loaded.length && leftOut.length > 0
  if (shrinks) database.prepare('VACUUM INTO ?').run(`${context.result}.small`)
  database.close()
  if (shrinks) renameSync(`${context.result}.small`, context.result)
  if (notes.length > NOTES_MAX) notes.push(`and ${notes.splice(NOTES_MAX).length} more`)
  return {
    ...found,
    ...(computed.length > 0 && { computedIndexes: computed }),
    ...(leftOut.length > 0 && { left_out: leftOut }),
    ...(orphans.length > 0 && { orphans }),
    ...(notes.length > 0 && { notes }),
  }
}

/** The checks compute indexes and generated columns, on a connection without libSQL's functions. The stored form needs none. */
const storeUuidCallers = (database: Database, objects: readonly SchemaObject[], texts: readonly string[]): void => {
  const callsUuid = (sql: string): boolean => calledFunctions(sql).some((name) => name.startsWith('uuid'))
  database.enableDefensive(false)
  replaceTexts(
    database,
    objects,
    objects.map(({ type, sql }, at) => (/^(?:table|index)$/.test(type) && callsUuid(sql) ? (texts[at] ?? sql) : sql)),
  )
  database.enableDefensive(true)
}

import { statSync } from 'node:fs'
import { addLibsqlFunctions } from '@dbcluster/reader'
import type { JobContext, JobResults, Jobs } from '../jobs.js'
import { openDatabase } from '../open-database.js'
import { Output } from './output.js'
import { writeCsv } from './write-csv.js'
import { writeSqlText } from './write-sql-text.js'
import { writeSqliteFile } from './write-sqlite-file.js'

/** Writes a copy in one format. Runs in a process of its own. */
export const writeOut = (
  { copy, format, table, spreadsheet = false }: Jobs['writeOut'],
  { result }: JobContext,
): JobResults['writeOut'] => {
  if (format === 'sqlite') {
    writeSqliteFile(copy, result)
    return { bytes: statSync(result).size }
  }
  const database = openDatabase(copy, { readOnly: true })
  // A view may call them.
  addLibsqlFunctions(database)
  const output = new Output(result)
  if (format === 'sql') writeSqlText(database, output)
  else writeCsv(database, { table, spreadsheet }, output)
  output.close()
  database.close()
  return { bytes: output.bytes }
}

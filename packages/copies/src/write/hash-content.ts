import { createHash } from 'node:crypto'
import type { JobResults, Jobs } from '../jobs.js'
import { firstValue, openDatabase } from '../open-database.js'
import { writeSqlText } from './write-sql-text.js'

/** The hash of what a database holds as SQL text: the order of pages in its file does not count. Runs in a process of its own. */
export const hashContent = ({ file }: Jobs['hashContent']): JobResults['hashContent'] => {
  const database = openDatabase(file, { readOnly: true })
  const hash = createHash('sha256')
  writeSqlText(database, { write: (piece) => void hash.update(piece) })
  const madeBy = `SQLite ${firstValue(database, 'SELECT sqlite_version()')}`
  database.close()
  return { hash: hash.digest('hex'), madeBy }
}

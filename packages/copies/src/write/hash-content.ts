import { createHash } from 'node:crypto'
import { failureOf } from '../failure-of.js'
import type { JobResults, Jobs } from '../jobs.js'
import { refuseDamage } from '../load/check-content.js'
import { type Database, firstValue, immutable, openDatabase } from '../open-database.js'
import { writeSqlText } from './write-sql-text.js'

/** Stands for the rows of a file that SQLite cannot read. */
const UNREADABLE = '0'.repeat(64)

/** The hash of what a database holds as SQL text: the order of pages in its file does not count. Runs in a process of its own. */
export const hashContent = ({ file: path, isReplica, isImmutable }: Jobs['hashContent']): JobResults['hashContent'] => {
  const file = isImmutable ? immutable(path) : path
  const madeBy = `SQLite ${using(':memory:', (database) => firstValue(database, 'SELECT sqlite_version()'))}`
  if (!isReplica) return { hash: using(file, hashRows), madeBy }
  const found = unlessMalformed(() => using(file, (database) => ({ hash: hashRows(database), ...proofOf(database) })))
  // The rows do not show a damaged index.
  const isSound = found !== undefined && unlessMalformed(() => using(file, refuseDamage)) !== undefined
  return { hash: UNREADABLE, ...found, madeBy, ...(!isSound && { isMalformed: true }) }
}

const hashRows = (database: Database): string => {
  const hash = createHash('sha256')
  writeSqlText(database, { write: (piece) => void hash.update(piece) })
  return hash.digest('hex')
}

const proofOf = (database: Database): { readonly proofSum?: number } =>
  firstValue(database, "SELECT 1 FROM sqlite_schema WHERE name = '_dbcluster_proof'") === undefined
    ? {}
    : { proofSum: Number(firstValue(database, 'SELECT coalesce(sum(total), 0) & 0xffffffffff FROM _dbcluster_proof')) }

const using = <T>(file: string, work: (database: Database) => T): T => {
  const database = openDatabase(file, { readOnly: true })
  try {
    return work(database)
  } finally {
    database.close()
  }
}

const unlessMalformed = <T>(work: () => T): T | undefined => {
  try {
    return work()
  } catch (error) {
    if (failureOf(error).code !== 'FILE_INVALID') throw error
    return undefined
  }
}

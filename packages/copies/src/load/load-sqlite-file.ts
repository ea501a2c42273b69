import { chmodSync, closeSync, copyFileSync, openSync, readSync, rmSync, statSync } from 'node:fs'
import { DATABASE_MAGIC, isDatabaseHeader } from '@dbcluster/base'
import { DbClusterError } from '@dbcluster/protocol'
import { messageOf } from '../failure-of.js'
import type { JobContext } from '../jobs.js'
import { firstValue, openCopy } from '../open-database.js'
import { addLoadingFunctions, LackingFunctions } from '../schema/lacking-functions.js'
import { dropRandomRowids } from '../schema/random-rowid.js'
import { schemaObjects } from '../schema/schema-objects.js'
import type { OnNote } from '../text/line-error.js'

export const isSqliteFile = (path: string): boolean => {
  const file = openSync(path, 'r')
  const first = Buffer.alloc(DATABASE_MAGIC.length)
  readSync(file, first)
  closeSync(file)
  return isDatabaseHeader(first)
}

/** Rewrites the content of an uploaded SQLite file into a new file. */
export const loadSqliteFile = (from: string, { result }: JobContext, onNote: OnNote): void => {
  try {
    rewrite(from, result)
  } catch (error) {
    if (!UNKNOWN_OPTION.test(messageOf(error))) throw error
    const plain = `${result}.plain`
    try {
      copyFileSync(from, plain)
      chmodSync(plain, 0o600)
      dropRandomRowids(plain, onNote)
      rewrite(plain, result)
    } finally {
      rmSync(plain, { force: true })
    }
  }
}

/** What SQLite says of libSQL's `RANDOM ROWID`. */
const UNKNOWN_OPTION = /^malformed database schema .* - (?:near "rowid": syntax error|unknown table option: random)/is

const rewrite = (from: string, result: string): void => {
  const source = openCopy(from, { defensive: true })
  // SQLite reads the missing end of the last page as zeros, and notices nothing.
  const { size } = statSync(from)
  const bytes = Number(firstValue(source, 'SELECT page_count * page_size FROM pragma_page_count, pragma_page_size'))
  if (size < bytes) {
    throw new DbClusterError('FILE_INVALID', `the file was cut off: it has ${size} of ${bytes} bytes`, {
      hint: 'copy or download the file again',
    })
  }
  // Bytes of a text would differ from those in all other databases, and SQLite cannot change the encoding of a file.
  const encoding = firstValue(source, 'PRAGMA encoding')
  if (encoding !== 'UTF-8') {
    throw new DbClusterError('FILE_INVALID', `the texts of the file are ${encoding}, and replicas store UTF-8`, {
      hint: 'import what `sqlite3 FILE .dump` writes',
    })
  }
  // SQLite compiles all definitions again. It runs none of them, and no added function has a side effect.
  source.exec('PRAGMA trusted_schema = ON')
  addLoadingFunctions(source)
  const lacking = new LackingFunctions()
  for (const { name, sql } of schemaObjects(source)) lacking.standIn(source, sql, name)
  source.prepare('VACUUM INTO ?').run(result)
  source.close()
}

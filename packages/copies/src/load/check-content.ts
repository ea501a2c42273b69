import { DbClusterError } from '@dbcluster/protocol'
import type { Database } from '../open-database.js'
import { isWrongValue, type Mismatches, mendAlteredColumns } from '../schema/altered-columns.js'
import { computedIndexes } from '../schema/computed-indexes.js'
import type { Finding } from '../schema/stored-schema.js'

/** Broken rows that the error lists; it counts the others. */
const ROWS_MAX = 10

/** What the check says of an index whose entries are not those that it computes. */
const OTHER_ENTRIES =
  /^(?:(?:row \d+ missing from|row \d+ values differ from|wrong # of entries in|non-unique entry in) index (.+)|index (.+) stores an imprecise floating-point value for row \d+)$/s

/** What the check says of a virtual table whose index does not match its rows. Ordinary statements can cause that. */
const OTHER_CONTENT = /^(?:(?:malformed|unable to validate the) inverted index for|fts5:|In RTree) /
const KEPT = "It is kept as it is. For full-text search, run INSERT INTO name(name) VALUES ('rebuild')"

/**
 * Checks the pages of a database, and its indexes against its tables. What another version of SQLite may have computed differently
 * is no damage: CHECK constraints, and the entries of {@link computedIndexes}.
 * @param onNote gets a note for each virtual table whose index does not match its rows
 * @returns those of these indexes that have other entries than this SQLite computes
 * @throws DbClusterError `FILE_INVALID` when tables and indexes contradict each other
 */
export const refuseDamage = (database: Database, onNote?: (note: string) => void): readonly string[] => {
  const { stale, damage, lines } = check(database, onNote)
  if (damage.length === 0) return stale
  const recover = 'let `sqlite3 FILE .recover` write what is left as SQL, and import that'
  throw new DbClusterError('FILE_INVALID', `the database is damaged: ${damage.join('; ')}`, {
    hint:
      lines.size === 0
        ? `if libSQL's ALTER COLUMN has changed an indexed column, run REINDEX there. Otherwise ${recover}`
        : recover,
  })
}

/**
 * As {@link refuseDamage}, for an import. It mends what libSQL's ALTER COLUMN has left.
 * @throws DbClusterError `IMPORT_REFUSED` for rows that cannot fit their columns
 */
export const mendOrRefuseDamage = (database: Database, onNote: (note: string) => void): readonly string[] => {
  const found = check(database, onNote)
  if (found.damage.length === 0) return found.stale
  refuseFindings(mendAlteredColumns(database, found, onNote) ?? [])
  return refuseDamage(database)
}

interface Checked extends Mismatches {
  readonly stale: readonly string[]
  /** The first lines about damage. */
  readonly damage: readonly string[]
}

const check = (database: Database, onNote?: (note: string) => void): Checked => {
  const computed = new Set(computedIndexes(database))
  const [stale, indexes, lines] = [new Set<string>(), new Set<string>(), new Set<string>()]
  const damage: string[] = []
  let broken = 0
  database.exec('PRAGMA ignore_check_constraints = ON')
  const all = database.prepare(`PRAGMA integrity_check(${2 ** 31 - 1})`)
  for (const [line] of all.iterate() as Iterable<readonly [string]>) {
    const [, first, index = first] = OTHER_ENTRIES.exec(line) ?? []
    if (index !== undefined && computed.has(index)) stale.add(index)
    else if (OTHER_CONTENT.test(line)) onNote?.(`${line.split('\n')[0]}. ${KEPT}`)
    else if (line !== 'ok') {
      if (damage.length < ROWS_MAX) damage.push(line.split('\n', ROWS_MAX + 1).join('\n'))
      if (index === undefined) lines.add(line)
      else indexes.add(index)
      if (index === undefined && !isWrongValue(line) && ++broken === ROWS_MAX) break
    }
  }
  return { stale: [...stale], damage, indexes, lines }
}

/** @throws DbClusterError `IMPORT_REFUSED` with all findings */
export const refuseFindings = (findings: readonly Finding[]): void => {
  if (findings.length === 0) return
  const lines = findings.map(
    ({ where, message, hint }) => `${where}: ${message}${hint === undefined ? '' : `. ${hint}`}`,
  )
  throw new DbClusterError('IMPORT_REFUSED', `replicas cannot keep all of this file:\n${lines.join('\n')}`, {
    hint: 'correct this in the database that the file came from, and save or export the file again',
    details: { findings },
  })
}

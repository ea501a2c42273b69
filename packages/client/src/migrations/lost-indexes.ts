import type { Database } from '../database.js'
import type { PeekOptions } from '../database-options.js'
import { type Definition, folded, type IndexKey } from './table-changes.js'

/** An index that went with its table. */
export interface LostIndex {
  readonly name: string
  /** Undefined if no migration has created it. */
  readonly key: IndexKey | undefined
  /** What the migrations have done to the new table. */
  readonly definitions: readonly Definition[]
}

const KEY = `SELECT i."unique", i.partial, c.name FROM sqlite_schema AS s, pragma_index_list(s.tbl_name) AS i, pragma_index_info(s.name) AS c
  WHERE s.type = 'index' AND lower(s.name) = ? AND i.name = s.name ORDER BY c.seqno`

/**
 * Whether the migrations mean to give an index up. Drizzle and Prisma write no `DROP INDEX` for a table that they rebuild, so that
 * holds for their own indexes. It also holds for an index of the migrations that is no constraint, and for one whose column goes.
 */
export const isGivenUp = async (db: Database, lost: LostIndex, read: PeekOptions): Promise<boolean> => {
  if (lost.key !== undefined && (lost.key.isGenerated || !lost.key.isUnique)) return true
  const { isUnique, isPartial, columns } = lost.key ?? (await readKey(db, lost.name, read))
  const isKept = (column: string | null): boolean =>
    column === null || lost.definitions.some((step) => 'words' in step && step.words.has(column))
  const isSame = (key: IndexKey | undefined): boolean =>
    key?.isPartial === false && key.isUnique >= isUnique && key.columns.join() === columns.join()
  const hasSuccessor = lost.definitions.some((step) => step.kind === 'createPart' && isSame(step.key))
  return !columns.every(isKept) || (hasSuccessor && !isPartial && !columns.includes(null))
}

const readKey = async (db: Database, name: string, read: PeekOptions): Promise<Omit<IndexKey, 'isGenerated'>> => {
  const { values } = await db.query(KEY, [name], read)
  const columns = values.map(([, , column]) => (column === null ? null : folded(String(column))))
  return { isUnique: Boolean(values[0]?.[0]), isPartial: Boolean(values[0]?.[1]), columns }
}

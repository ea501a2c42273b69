import { compareCanonical, howToChange } from '@dbcluster/metadata'
import { type DatabaseRecord, DbClusterError, formatSize, splitInternalName } from '@dbcluster/protocol'
import { HIDDEN_TABLES, isRead, KEYS_TABLE, type StatementPlan, type TemporaryChange } from '@dbcluster/sql'
import { KeyRoom } from './key-room.js'

/*
 * This module enforces a database's size limit. It adds a query to the write's transaction, and that query fails if the database is too large.
 * The Raft log stores the query with the limit as a literal, so all replicas and later replays apply the same limit (DESIGN.md).
 */

/** Queries the size of all pages in use. The prefix `temp.` prevents an application's table from shadowing the pragma functions. */
const ALL_BYTES =
  'SELECT (page_count - freelist_count) * page_size FROM temp.pragma_page_count, temp.pragma_freelist_count, temp.pragma_page_size'

const HIDDEN_NAMES = [...HIDDEN_TABLES, `${KEYS_TABLE}_expiry`].map((name) => `'${name}'`).join()
const PAGES = 'SELECT pgsize FROM temp.dbstat WHERE name'
/** Queries up to two pages of `sqlite_schema` that are exempt from the limit. They make room for defining the node's table of idempotency keys. */
const SCHEMA_PAGES = `${PAGES}='sqlite_schema' AND EXISTS(${PAGES}='${KEYS_TABLE}') LIMIT 2 OFFSET 1`

/** Queries the bytes that count towards the limit: all used pages minus the node's hidden tables. Slow if those hold many idempotency keys. */
export const USED_BYTES = `SELECT (${ALL_BYTES}) - coalesce(sum(pgsize), 0) FROM (${PAGES} IN (${HIDDEN_NAMES}) UNION ALL SELECT * FROM (${SCHEMA_PAGES}))`

/** SQLite's error message contains this text when {@link checkSize} fails. */
const FULL_MARKER = 'dbcluster database is full'

/** Extra space allowed for a deletion. Deleting can grow a database, because full-text indexes record deletions and triggers may add rows. */
const DELETION_SPARE_BYTES = 1024 * 1024

/** The size limit of a database, as it applies to one request. */
export interface SizeLimit {
  /** The setting `max_size`. */
  readonly limitBytes: number
  /** The greater of `limitBytes` and the database's current size. An oversized database can thus accept updates that do not make it grow. */
  readonly allowedBytes: number
}

/** A statement, and the maximum size of the database after the statement has run. */
interface Limited {
  readonly plan: StatementPlan
  readonly temporary?: TemporaryChange | undefined
  readonly ceilingBytes?: number | undefined
}

/** Computes and caches a database's {@link SizeLimit}. A database that exceeds its limit is measured again before each write. */
export class SizeWatch {
  readonly keys = new KeyRoom()
  #known: { readonly limit: SizeLimit; readonly basis: unknown } | undefined

  async limitOf(
    { decree, settings }: DatabaseRecord,
    limitBytes: number,
    readUsedBytes: () => Promise<number>,
  ): Promise<SizeLimit> {
    // The cache key. `settings.clock` reveals a limit that was lifted and then set back: the database may have grown in between.
    const basis = [decree.clusterId, limitBytes, settings?.clock]
    const known = compareCanonical(this.#known?.basis, basis) === 0 ? this.#known?.limit : undefined
    if (known?.allowedBytes === limitBytes) return known
    const usedBytes = Math.min(await readUsedBytes(), known?.allowedBytes ?? Number.POSITIVE_INFINITY)
    this.#known = { basis, limit: { limitBytes, allowedBytes: Math.max(limitBytes, usedBytes) } }
    return this.#known.limit
  }
}

/** A query that fails if the database is larger than `ceilingBytes`. */
export const checkSize = (ceilingBytes: number): string =>
  `SELECT json_extract('{}', CASE WHEN (${ALL_BYTES}) <= ${ceilingBytes} THEN '$' WHEN (${USED_BYTES}) <= ${ceilingBytes} THEN '$' ELSE '${FULL_MARKER}' END)`

/** Adds a size check to each write. Use this for statements that commit one by one. */
export const limitEach = <T extends Limited>(statements: readonly T[], limit: SizeLimit | undefined): readonly T[] =>
  limit === undefined ? statements : statements.map((one) => withCeiling(one, ceilingOf([one], limit)))

/**
 * Adds a size check after the last write of a transaction.
 * @param eachFrom a statement index. Each write at or after this index gets its own check, so that an error can name the exact write
 */
export const limitTogether = <T extends Limited>(
  statements: readonly T[],
  limit: SizeLimit | undefined,
  eachFrom = statements.length,
): readonly T[] => {
  if (limit === undefined) return statements
  const ceilingBytes = ceilingOf(statements, limit)
  // Check every write once a temporary table appears. Such a table counts towards the limit, but may be dropped before the last check.
  const temporaryAt = statements.findIndex(({ temporary }) => temporary !== undefined)
  const from = Math.min(eachFrom, temporaryAt < 0 ? statements.findLastIndex(mayGrow) : temporaryAt)
  return statements.map((one, at) => (at >= from && mayGrow(one) ? withCeiling(one, ceilingBytes) : one))
}

/** Gives a group commit one size check after its last write, instead of one check per write. The check uses the lowest `ceilingBytes`. */
export const limitGroup = <T extends Limited>(statements: readonly T[]): readonly T[] => {
  const ceilings = statements.flatMap(({ ceilingBytes }) => ceilingBytes ?? [])
  if (ceilings.length === 0) return statements
  const last = statements.length - 1
  return statements.map((one, at) => withCeiling(one, at === last ? Math.min(...ceilings) : undefined))
}

/** Returns the statement with a size check for `ceilingBytes`, or with no size check if `ceilingBytes` is undefined. */
export const withCeiling = <T extends Limited>(statement: T, ceilingBytes: number | undefined): T =>
  statement.ceilingBytes === ceilingBytes ? statement : Object.assign({}, statement, { ceilingBytes })

/** Whether an error is the failure of {@link checkSize}. */
export const isFull = ({ message }: DbClusterError): boolean => message.includes(FULL_MARKER)

/** Turns a failure of {@link checkSize} into `DATABASE_FULL`. Returns undefined for other errors. */
export const explainFull = (
  error: DbClusterError,
  name: string,
  { limitBytes }: SizeLimit,
): DbClusterError | undefined => (isFull(error) ? databaseFull(name, limitBytes, 'this write') : undefined)

/** Builds the `DATABASE_FULL` error. @param cause the action that would exceed the limit, such as "this write" */
export const databaseFull = (
  name: string,
  limitBytes: number,
  cause: string,
  advice = `Delete rows or drop tables to make room. ${howToChange(name, 'max_size=SIZE')}`,
): DbClusterError =>
  new DbClusterError(
    'DATABASE_FULL',
    `with ${cause}, the database ${splitInternalName(name).database} would be larger than its max_size of ${formatSize(limitBytes)}`,
    {
      hint: `it was not applied. ${advice}`,
      details: { max_size: limitBytes },
    },
  )

const mayGrow = ({ plan }: Limited): boolean => !isRead(plan) && plan.verb !== 'PRAGMA' && plan.verb !== 'VACUUM'

const deletes = ({ plan }: Limited): boolean => plan.verb === 'DELETE' || plan.verb.startsWith('DROP')

/** Returns the size that these statements must not exceed. Updates and deletes get more room than inserts, so they work in a full database. */
const ceilingOf = (statements: readonly Limited[], { limitBytes, allowedBytes }: SizeLimit): number | undefined => {
  const writes = statements.filter(mayGrow)
  if (writes.length === 0) return undefined
  if (writes.every(deletes)) return Math.max(2 * limitBytes, allowedBytes) + DELETION_SPARE_BYTES
  return writes.some(({ plan }) => plan.isInsert) && !writes.some(deletes) ? limitBytes : allowedBytes
}

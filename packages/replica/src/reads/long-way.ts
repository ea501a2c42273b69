import type { DatabaseRecord, NarrowRights } from '@dbcluster/protocol'
import type { ReadStatement } from '@dbcluster/reader'
import { usesTime } from '@dbcluster/sql'
import type { HeldLease } from '../leases/read-lease.js'
import { checkNarrowStatements } from '../narrow-statements.js'
import { changeBetween, positionOf } from '../positions.js'
import { answerRead, type ReadRequest } from './answer-read.js'
import { type ReadContext, type ReadSource, read, readOne } from './read.js'

/** A checked read, and the lease under which it may use the file. */
export interface LongRead extends ReadRequest, Pick<ReadContext, 'deadline'> {
  readonly lease: HeldLease
  /** The rights of a narrow token. */
  readonly narrow?: NarrowRights | undefined
  /** With this, the result is a {@link ReadSince}. */
  readonly since?: Since | undefined
  /** Answers the reads that the file cannot. */
  readonly fallback?: ReadSource | undefined
}

/** The position that the caller has, and how to find that of the file. */
export interface Since {
  readonly position: string
  readonly record: DatabaseRecord
  /** The run in which a sleeping replica has stopped. */
  readonly run?: number
  /** The data version of the file under the lease. */
  versionNow(): number
  /** The caller may keep this for as long as the schema stays. It spares a read of the views. */
  readonly schema?: { hasNoViews?: boolean }
}

/** The position of a database, and the result of a read at that position. The result is absent if the data has not changed. */
export interface ReadSince<R = unknown> {
  readonly position: string
  readonly result?: R
}

const VIEWS = { sql: "SELECT name, sql FROM sqlite_schema WHERE type = 'view'", params: [] }

/**
 * The long way of a read, in a serving process and in the node, awake or asleep.
 * @returns the result; `unreadable` if only rqlited can give it, and there is no fallback
 * @throws DbClusterError as {@link read} and {@link answerRead} do; as `schemaCheckOf` does for a narrow token
 */
export const readLongWay = async (
  reader: ReadContext['reader'],
  request: LongRead,
): Promise<{ readonly result: unknown } | 'unreadable'> => {
  const { lease, limits, deadline, narrow, since, fallback } = request
  const source: ReadSource = async (reads) =>
    (await read({ reader, limits, deadline }, lease, reads)) ?? fallback?.(reads)
  const rowsOf = (statement: ReadStatement) => readOne(source, statement)
  if (narrow !== undefined && !(await checkNarrowStatements(rowsOf, request, narrow))) return 'unreadable'
  const result = await (since === undefined ? answerRead(source, request) : readSince(source, request, since))
  return result === undefined ? 'unreadable' : { result }
}

/** Runs a read unless the data is still at the caller's position. The position comes from the same lease as the rows. */
const readSince = async (source: ReadSource, request: ReadRequest, since: Since): Promise<ReadSince | undefined> => {
  const version = since.versionNow()
  const position = positionOf(since.record, version, since.run)
  if (changeBetween(since.position, position) === undefined) return { position }
  const result = await answerRead(source, request)
  if (result === undefined) return undefined
  // A result that depends on the time gets a position without a state, so that the next visit reads again.
  const views = await readViews(source, since)
  const dependsOnlyOnData = views !== undefined && !request.statements.some((statement) => usesTime(statement, views))
  // After a write in between, the rows may be of either state.
  const isOfState = dependsOnlyOnData && since.versionNow() === version
  return { result, position: isOfState ? position : positionOf(since.record, undefined) }
}

/** The name and definition of each view. @returns undefined after any failure, because the caller already has its rows */
const readViews = async (
  source: ReadSource,
  { schema = {} }: Since,
): Promise<readonly (readonly [name: string, sql: string])[] | undefined> => {
  if (schema.hasNoViews === true) return []
  const rows = (await readOne(source, VIEWS).catch(() => undefined))?.rows
  schema.hasNoViews = rows?.length === 0
  return rows?.map(([name, sql]) => [String(name), String(sql)])
}

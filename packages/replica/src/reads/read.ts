import { DbClusterError, type JsonRows, LIMITS, type RowsResult, toDbClusterError, valuesOf } from '@dbcluster/protocol'
import type { Abortable, FileReader, ReadFailure, ReadJob, ReadStatement, ReadsJob } from '@dbcluster/reader'
import { statementError } from '@dbcluster/rqlite'
import type { CheckedStatement } from '../check-statements.js'
import type { QueryLimits } from '../components.js'
import { explainMarker, tooLarge, withoutIndex } from '../failures.js'
import type { HeldLease } from '../leases/read-lease.js'
import { noteOwnTimes } from '../own-time.js'

/** A list of read-only statements. They all see the same snapshot, and the limits on rows and bytes apply to their results together. */
export interface Reads extends Pick<ReadsJob, 'statements' | 'stopsAtFailure' | 'schema'> {
  /** The client's original statements. `read()` records each statement's duration in these objects. Undefined for the node's internal reads. */
  readonly checked?: readonly CheckedStatement[]
  /** Whether the node reads for itself, so that {@link OWN_LIMITS} apply. @default false */
  readonly isOwn?: boolean
}

/** The result limits for the node's own reads, such as those of a schema. The limits configured for clients do not apply to them. */
export const OWN_LIMITS = { rowsMax: 100_000, bytesMax: 32 * 1024 * 1024 } as const

/** The rows of one statement, or SQLite's error. */
export type RowsOutcome = JsonRows | RowsResult | { readonly error: DbClusterError }

/** Runs reads and returns their outcomes. Returns undefined if it cannot serve the reads. With `stopsAtFailure`, it stops at the first error. */
export type ReadSource = (reads: Reads) => Promise<readonly RowsOutcome[] | undefined>

/** The reader, the result limits and the deadline for a read. */
export interface ReadContext {
  readonly reader: Pick<FileReader, 'read' | 'readTogether'>
  readonly limits: Pick<QueryLimits, 'resultRowsMax' | 'resultBytesMax'>
  readonly deadline: Abortable
}

/**
 * Runs reads directly on a replica's SQLite file. Reads stay out of the Raft log, whose entries cannot be cancelled and are replayed at every start.
 * @returns undefined for the few results that only rqlited can give
 * @throws DbClusterError `RESULT_TOO_LARGE`; `DATABASE_UNAVAILABLE` or `OVERLOADED` if a retry may help
 */
export const read = async (
  { reader, limits: { resultRowsMax, resultBytesMax }, deadline }: ReadContext,
  { file, released }: HeldLease,
  { statements, checked, stopsAtFailure, schema, isOwn }: Reads,
): Promise<readonly RowsOutcome[] | undefined> => {
  checkHeld({ released })
  const limits = isOwn ? OWN_LIMITS : { rowsMax: resultRowsMax, bytesMax: resultBytesMax }
  const [statement] = statements
  const times: number[] = []
  try {
    if (statement !== undefined && statements.length === 1) {
      const rows = await reader.read(
        schema === undefined ? { file, statement, limits } : { schema, file, statement, limits },
        deadline,
        times,
      )
      return [withinValues(rows, limits.rowsMax)]
    }
    const task = { file, statements, limits, stopsAtFailure }
    const outcomes = await reader.readTogether(schema === undefined ? task : { schema, ...task }, deadline, times)
    return outcomes.map((outcome) => ('failure' in outcome ? { error: sqliteError(outcome.failure) } : outcome))
  } catch (error) {
    if (!isReadFailure(error)) throw toDbClusterError(error)
    return failedRead(error, limits)
  } finally {
    noteOwnTimes(checked, times)
  }
}

/** A short value takes two bytes of JSON, but far more time and memory once it is parsed. The results of several statements count that in their size. */
const withinValues = (rows: JsonRows, rowsMax: number): JsonRows => {
  const valuesMax = LIMITS.resultValues * Math.max(1, rowsMax / LIMITS.resultRows)
  if (rows.count * rows.columns.length <= valuesMax) return rows
  throw tooLarge(`more than ${valuesMax} values, the limit`, false)
}

/** Returns a source for the node's own reads. */
export const forOwnReads =
  (source: ReadSource): ReadSource =>
  (reads) =>
    source({ isOwn: true, ...reads })

/** Runs one read. @returns its rows; undefined if the source cannot answer. @throws DbClusterError if SQLite reports an error */
export const readOne = async (source: ReadSource, statement: ReadStatement): Promise<RowsResult | undefined> => {
  const [outcome] = (await source({ statements: [statement], stopsAtFailure: true })) ?? []
  if (outcome !== undefined && 'error' in outcome) throw outcome.error
  return outcome && valuesOf(outcome)
}

const sqliteError = (message: string): DbClusterError => explainMarker(withoutIndex(statementError(message, 0)))

/** By its name, because a bundle may hold the class twice. */
export const isReadFailure = (error: unknown): error is ReadFailure =>
  typeof error === 'object' && error !== null && 'name' in error && error.name === 'ReadFailure'

const failedRead = (
  { reason, message }: ReadFailure,
  { rowsMax, bytesMax }: ReadJob['limits'],
): readonly RowsOutcome[] | undefined => {
  switch (reason) {
    case 'sqlite':
      return [{ error: sqliteError(message) }]
    case 'unsupported':
    case 'damaged':
      return undefined
    case 'rows':
      throw tooLarge(`more than ${rowsMax} rows, the limit (sql.max_result_rows of the node)`, false)
    case 'bytes':
      throw tooLarge(`more than ${bytesMax} bytes, the limit (sql.max_result_size of the node)`, false)
    case 'killed':
      // The read has crashed its reader process. Throw an error that the router does not retry, because a retry would crash more reader processes.
      throw new DbClusterError('RESULT_TOO_LARGE', `the read needs more memory than a reader may have: ${message}`, {
        hint: 'read fewer rows at a time, and compute smaller values',
      })
    case 'unavailable':
      throw new DbClusterError('OVERLOADED', `the node cannot run the read at the moment: ${message}`, {
        hint: 'send it again. If that fails too, check the memory, the temporary directory and the limits of processes and open files on the node',
      })
    case 'moved':
      throw fileInUse(message)
  }
}

/** The error for a read that failed because rqlited was starting or stopping. The router retries the read. */
export const fileInUse = (why: string): DbClusterError =>
  new DbClusterError('DATABASE_UNAVAILABLE', `the replica on this node is starting or stopping: ${why}`, {
    hint: 'send it again',
  })

/** @throws DbClusterError `DATABASE_UNAVAILABLE` if no read may begin under a lease any more */
export const checkHeld = ({ released }: Pick<HeldLease, 'released'>): void => {
  if (released.aborted) throw fileInUse('rqlited needs the file')
}

/** The data version of a file. With a new object for the file, the reader looks for new commits. @throws DbClusterError `DATABASE_UNAVAILABLE` */
export const versionOfFile = (reader: Pick<FileReader, 'applicationId'>, file: HeldLease['file']): number => {
  try {
    return reader.applicationId(file)
  } catch (error) {
    throw fileInUse(String(error))
  }
}

import {
  type Consistency,
  DbClusterError,
  type JsonRows,
  type RowsResult,
  toDbClusterError,
  valuesOf,
} from '@dbcluster/protocol'
import type { Caller, DatabaseFile, FileReader, ReadFailure, ReadJob, ReadStatement, ReadsJob } from '@dbcluster/reader'
import { statementError } from '@dbcluster/rqlite'
import { callOptions, type Execution } from '../execution.js'
import { explainMarker, readFailure, withoutIndex } from '../failures.js'
import { tooLarge } from './result-size.js'

/**
 * Reads from the file of this node's replica, once the replica may answer at this level. Undefined for the few results
 * that only rqlited can give.
 * @throws DbClusterError what SQLite says; `RESULT_TOO_LARGE`; `NOT_LEADER`, `DATABASE_UNAVAILABLE` where another try may help
 */
export const readFile = (
  execution: Execution,
  statement: ReadStatement,
  level: Consistency,
): Promise<JsonRows | undefined> =>
  atLevel(execution, level, (file, limits) =>
    readRows(execution.reader, { file, statement, limits }, execution.deadline),
  )

/** The rows of one statement of several, or why it failed. */
export type RowsOutcome = JsonRows | RowsResult | { readonly error: DbClusterError }

/** As {@link readFile}, for several statements in one read transaction. What SQLite says of a statement is its outcome. */
export const readFileTogether = (
  execution: Execution,
  reads: Pick<ReadsJob, 'statements' | 'stopsAtFailure'>,
  level: Consistency,
): Promise<readonly RowsOutcome[] | undefined> =>
  atLevel(execution, level, async (file, limits) => {
    const reading = execution.reader.readTogether?.({ file, limits, ...reads }, execution.deadline)
    const outcomes = reading && (await explaining(reading, limits))
    return outcomes?.map((outcome) => ('failure' in outcome ? { error: sqliteError(outcome.failure) } : outcome))
  })

const atLevel = async <T>(
  { sessions, name, deadline, limits }: Execution,
  level: Consistency,
  read: (file: DatabaseFile, limits: ReadJob['limits']) => Promise<T>,
): Promise<T> => {
  const ofFile = (file: DatabaseFile): Promise<T> =>
    read(file, { rowsMax: limits.resultRowsMax, bytesMax: limits.resultBytesMax })
  try {
    if (level === 'weak') return await sessions.readLeading(name, deadline, ofFile)
    if (level !== 'none') return await sessions.readProven(name, deadline, ofFile)
    return await sessions.readOwn(name, deadline, ofFile)
  } catch (error) {
    throw readFailure(error, deadline)
  }
}

/**
 * Rows that the node itself needs to know, such as those of the schema, as the leader has them.
 * @throws DbClusterError as {@link readFile} does
 */
export const readForNode = async (execution: Execution, statement: ReadStatement): Promise<RowsResult> => {
  const own = execution.viaFollower ? undefined : await readFile(execution, statement, 'weak')
  if (own !== undefined) return valuesOf(own)
  // What the node asks depends on no blob: those of a caller's statement stand where only its columns are wanted.
  const params = statement.params.map((value) => (value instanceof Uint8Array ? null : value))
  const options = { level: 'weak', ...callOptions(execution) } as const
  const { results } = await execution.client.query([{ sql: statement.sql, params }], options)
  const [result] = results
  if (result === undefined) throw new DbClusterError('INTERNAL', 'rqlited left out a result')
  if (result.error !== undefined) throw withoutIndex(result.error)
  return result
}

/**
 * Reads rows from a replica's file. Undefined for the few results that only rqlited can give.
 * @throws DbClusterError what SQLite says; `RESULT_TOO_LARGE`; `DATABASE_UNAVAILABLE` where another try may help
 */
export const readRows = (
  reader: Pick<FileReader, 'read'>,
  job: ReadJob,
  caller: Caller,
): Promise<JsonRows | undefined> => explaining(reader.read(job, caller), job.limits)

const explaining = <T>(read: Promise<T>, limits: ReadJob['limits']): Promise<T | undefined> =>
  read.catch((error: unknown) => {
    if (!isReadFailure(error)) throw toDbClusterError(error)
    if (error.reason === 'unsupported' || error.reason === 'damaged') return undefined
    throw explained(error, limits)
  })

const sqliteError = (message: string): DbClusterError => explainMarker(withoutIndex(statementError(message, 0)))

const isReadFailure = (error: unknown): error is ReadFailure =>
  typeof error === 'object' && error !== null && 'name' in error && error.name === 'ReadFailure'

const explained = ({ reason, message }: ReadFailure, { rowsMax, bytesMax }: ReadJob['limits']): DbClusterError => {
  switch (reason) {
    case 'sqlite':
      return sqliteError(message)
    case 'rows':
      return tooLarge(`more than ${rowsMax} rows, the limit (sql.max_result_rows of the node)`, false)
    case 'bytes':
      return tooLarge(`more than ${bytesMax} bytes, the limit (sql.max_result_size of the node)`, false)
    case 'killed':
      // Not OVERLOADED: each further attempt would end two more processes.
      return new DbClusterError('RESULT_TOO_LARGE', `the read needs more memory than a reader may have: ${message}`, {
        hint: 'read fewer rows at a time, and compute smaller values',
      })
    case 'unsupported':
    case 'damaged':
    case 'moved':
      return new DbClusterError(
        'DATABASE_UNAVAILABLE',
        `the replica on this node is starting or stopping: ${message}`,
        { hint: 'send it again' },
      )
  }
}

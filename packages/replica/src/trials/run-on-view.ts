import { DbClusterError } from '@dbcluster/protocol'
import type { PrivateView, ViewFailure, ViewJob, ViewResult } from '@dbcluster/reader'
import { mentionsSeal } from '@dbcluster/rqlite'
import { isOlder, VIEW_ENGINE } from '@dbcluster/sql'
import type { Execution } from '../execution.js'
import { atIndex, tooLarge } from '../failures.js'
import { noteOwnTime, noteOwnTimes, type Timed } from '../own-time.js'
import { fileInUse } from '../reads/read.js'
import { missingIndex } from './missing-index.js'

/**
 * The fraction of a request's remaining time that SQL may spend on a private view. The rest is for rqlited, which runs the same SQL faster.
 * If the view times out, the node spends the rest on looking for a missing index.
 */
const TIME_SHARE = 0.8

interface ViewRun extends Pick<ViewJob, 'steps' | 'stopsAtFailure'>, Partial<Pick<ViewJob, 'limits'>> {
  /** One object per entry of `steps`. The duration of each step is recorded in the matching object. @default the steps are not timed */
  readonly timed?: readonly Timed[]
}

/**
 * Runs a caller's statements on a private view, within the time and size limits of the request.
 * @returns undefined if views cannot read this database
 * @throws DbClusterError `TIMEOUT`, `RESULT_TOO_LARGE`, `REQUEST_TOO_LARGE`, `DISK_FULL`, `SQLITE_BUSY_SNAPSHOT`, `DATABASE_UNAVAILABLE`
 */
export const runOnView = async (
  execution: Execution,
  view: PrivateView,
  { timed, ...given }: ViewRun,
): Promise<ViewResult | undefined> => {
  const { deadline, limits } = execution
  const timeLimitMs = Math.floor(TIME_SHARE * deadline.leftMs())
  const task = { limits: { rowsMax: limits.resultRowsMax, bytesMax: limits.resultBytesMax }, timeLimitMs, ...given }
  try {
    const result = await deadline.wait(view.run(task))
    noteOwnTimes(timed, result.times)
    const isEstimate = result.outcomes.some((one) => 'failure' in one && isForRqlited(execution, one.failure))
    return isEstimate ? { ...result, isEstimate } : result
  } catch (thrown) {
    if ((thrown as Error).name !== 'ViewFailure') throw thrown
    const failure = thrown as ViewFailure
    if (failure.reason === 'unsupported') return undefined
    if (failure.reason === 'timeout') noteOwnTime(timed?.[failure.step ?? -1], timeLimitMs)
    const error = failure.reason === 'timeout' ? await tooSlow(execution, task, failure) : errorOf(failure, task)
    throw failure.step === undefined || task.steps.length === 1 ? error : atIndex(error, failure.step)
  }
}

/**
 * Whether a statement that failed on the private view might still succeed in rqlited. There are two cases:
 * - A pending import blocked a CREATE TABLE. Only rqlited can confirm that the block still applies.
 * - The view reported a syntax error, but rqlited has a newer SQLite.
 */
const isForRqlited = ({ dialect }: Execution, message: string): boolean =>
  mentionsSeal(message) ||
  (message.endsWith('syntax error') && isOlder(VIEW_ENGINE.version, dialect.engine().version ?? '0'))

const tooSlow = async (
  execution: Execution,
  { steps, timeLimitMs }: ViewJob,
  { step }: ViewFailure,
): Promise<DbClusterError> => {
  const found =
    step === undefined ? undefined : await missingIndex(execution, steps.slice(0, step + 1)).catch(() => undefined)
  const { statements = '', mistyped = '' } = found ?? {}
  const causes = [
    statements && `an index is missing: ${statements}`,
    mistyped && `no index on ${mistyped} can find numbers: declare the type INTEGER or REAL there, and index it`,
  ].filter(Boolean)
  const hint =
    causes.length === 0
      ? 'check its joins, recursion and triggers, or divide its rows among several requests'
      : `it reads a whole table again and again, because ${causes.join('. Also, ')}`
  const message = `the SQL did not end within ${timeLimitMs} ms on a private view of the database, and nothing was applied`
  return new DbClusterError('TIMEOUT', message, { hint, ...(statements && { details: { missing_index: statements } }) })
}

const errorOf = ({ reason, message }: ViewFailure, { limits }: ViewJob): DbClusterError => {
  switch (reason) {
    case 'rows':
      return tooLarge(`more than ${limits.rowsMax} rows, the limit (sql.max_result_rows of the node)`, false)
    case 'bytes':
      return tooLarge(`more than ${limits.bytesMax} bytes, the limit (sql.max_result_size of the node)`, false)
    case 'memory':
      return new DbClusterError(
        'RESULT_TOO_LARGE',
        `the SQL needs more memory than a private view may have: ${message}`,
        {
          hint: 'it was not applied: compute smaller values, and nest fewer queries',
        },
      )
    case 'size':
      return new DbClusterError('REQUEST_TOO_LARGE', `the SQL would write ${message}`, {
        hint: 'it was not applied: check its joins and recursion, or divide its rows among several requests',
      })
    case 'disk':
      return new DbClusterError('DISK_FULL', `the disk of the node has no room for the changed pages: ${message}`, {
        hint: 'nothing was applied: change fewer rows at a time, or free space in the data_dir of the node',
      })
    case 'outdated':
      return new DbClusterError(
        'SQLITE_BUSY_SNAPSHOT',
        'the state that the transaction reads is gone: the replica had to take a snapshot after other writes',
        {
          hint: 'nothing of the transaction was applied: run it again from its first statement, and keep it short',
        },
      )
    case 'unavailable':
      return new DbClusterError('OVERLOADED', `the node cannot open a private view: ${message}`, {
        hint: 'send it again. If that fails too, check the memory and the limit of processes on the node',
      })
    default:
      return fileInUse(message)
  }
}

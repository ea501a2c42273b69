import type { HistoryEvent } from '../history/event.js'
import type { Operation } from '../history/operations.js'
import { describe } from './reads.js'
import { stepResults } from './transactions.js'
import { Findings, type Verdict } from './verdict.js'

/**
 * Errors that callers may get while things go wrong; each tells them what to do. Any other, such as a table that isn't
 * there or an unexpected failure, is a bug whatever was broken at the time.
 */
const EXPECTED: ReadonlySet<string> = new Set([
  'OTHER_VALUE',
  'ASSERTION_FAILED',
  'NO_LEADER',
  'NOT_LEADER',
  'NOT_REPLICA',
  'NODE_UNREACHABLE',
  'NOT_ADMITTED',
  'DATABASE_UNAVAILABLE',
  'DATABASE_WAKING',
  'OVERLOADED',
  'SHUTTING_DOWN',
  'RQLITED_START_FAILED',
  'TIMEOUT',
  // A gateway that gets no processor concludes that a body arrives too slowly.
  'REQUEST_TOO_SLOW',
  'OUTCOME_UNKNOWN',
  'SQLITE_FULL',
  'DISK_FULL',
  // Of transactions that stay open: others write, or the node that knew of it is gone.
  'SQLITE_BUSY',
  'SQLITE_BUSY_SNAPSHOT',
  'TRANSACTION_NOT_FOUND',
])

/** Further results that the libSQL client may report: of its statements, of ended transactions, and of connections. */
const EXPECTED_OF_LIBSQL: ReadonlySet<string> = new Set([
  'ok',
  'BLOCKED',
  'SQLITE_CONSTRAINT',
  'SQLITE_CONSTRAINT_NOTNULL',
  'ROLLED_BACK',
  'TRANSACTION_CLOSED',
  'STREAM_EXPIRED',
  'NO_RESPONSE',
  'CONNECTION_LOST',
  'HRANA_WEBSOCKET_ERROR',
  'HRANA_CLOSED_ERROR',
  'HTTP_408',
  'HTTP_503',
  'HTTP_504',
  'HTTP_507',
])

/** Further errors of a backup: the run cancels a slow one, or a node restarts during it. */
const EXPECTED_OF_BACKUPS: ReadonlySet<string> = new Set(['CANCELLED', 'TRANSFER_NOT_FOUND'])

const isExpected = ({ invocation: { f } }: Operation, code: string): boolean =>
  EXPECTED.has(code) ||
  (f === 'marks.write' && EXPECTED_OF_LIBSQL.has(code)) ||
  (f === 'backup.create' && EXPECTED_OF_BACKUPS.has(code)) ||
  // A file above 1 MiB travels over Raft ports, and the nodes have only one to spare. Each restore must succeed when it is repeated.
  ((f === 'backup.restore' || f === 'moment.restore') && code === 'INSUFFICIENT_NODES')

/** Nothing happened that must not, whatever goes wrong: every node starts, every database recovers, every error is a known error. */
export const checkProblems = (operations: readonly Operation[], events: readonly HistoryEvent[]): Verdict => {
  const findings = new Findings()
  // A node without descriptors cannot open the files of the store.
  const hasStoreFailed = events.some((event) => event.type === 'fault' && event.fault.startsWith('no-descriptors'))
  for (const event of events) if (event.type === 'problem') findings.add(event.what)
  for (const operation of operations) {
    if (hasStoreFailed && operation.error === 'BACKUP_STORE_FAILED') continue
    if (operation.error !== undefined && !isExpected(operation, operation.error)) findings.add(describe(operation))
    const unexpected = stepResults(operation).find((code) => !isExpected(operation, code))
    if (unexpected !== undefined) findings.add(`${unexpected} for a statement of ${describe(operation)}`)
  }
  return findings.verdict('nodes start, databases recover, errors are known ones', operations.length)
}

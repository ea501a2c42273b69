import { DbClusterError, type RowsResult, type WriteResult } from '@dbcluster/protocol'
import {
  outcomeOf as certaintyOf,
  type ExecuteOptions,
  isReplicaFault,
  type RqliteResult,
  type RqliteStatement,
} from '@dbcluster/rqlite'
import { EMPTY_POOL, firstCallOf, isRead, setClock } from '@dbcluster/sql'
import type { CheckedStatement } from '../check-statements.js'
import { noteOwnTime } from '../own-time.js'
import { countsAfter, type StatementOutcome } from '../results.js'
import { CLEAR_NOTES, countNoter, FORGET_CHANGES, FORGET_ID, TEMPORARY } from './counts.js'
import { CHANGED_MARKER, changed, changesOf, isWithoutEffect, raiseVersion } from './data-version.js'
import { keepsCounts, storeKeys } from './key-table.js'
import type { SentWrites } from './sent-writes.js'
import { checkSize } from './size-limit.js'
import { WriteFailures } from './write-failures.js'

/** A prefix that turns a query into a write. In a string of several statements, rqlite would skip the first one if it were a read. */
const CHECK = 'REPLACE INTO temp._dbcluster_insert'

/** A statement that always fails. Append it to a transaction to get the results of the other statements without committing them. */
export const UNDO: RqliteStatement = { sql: "SELECT json_extract('{}','dbcluster only tried this')" }

/**
 * A prefix that makes rqlite's /db/request endpoint run a statement as a query. This avoids two observed rqlite bugs (see DESIGN.md):
 * - rqlite loses the rows of RETURNING if its own parser does not understand the statement.
 * - rqlite commits a transaction even if a statement did not compile, or if a statement with RETURNING failed.
 */
export const AS_QUERY = 'SELECT 1;'

/** Whether a statement or its triggers read `changes()` or `last_insert_rowid()`. A helper statement placed before it could alter those values. */
export const readsLastCounts = ({ plan, showsRowid }: CheckedStatement): boolean =>
  showsRowid === true ||
  firstCallOf(plan.sql, ['last_insert_rowid', 'changes'], { withoutArguments: true }) !== undefined

/** A statement that is ready to be sent to rqlite, with the functions that decode its result. */
export interface PlannedStatement extends CheckedStatement {
  readonly bound: RqliteStatement
  /** Decodes the statement's rows. @default the rows need no decoding */
  rows?(result: RqliteResult): RowsResult
  /**
   * Derives the number of changed rows and the last rowid from the RETURNING rows.
   * @default both come from rqlite's response or from an extra query
   */
  readonly counts?: ((result: RqliteResult) => Counts) | undefined
  /** Translates an error about the rewritten statement into an error for the caller. */
  explain?(error: DbClusterError): DbClusterError
}

type Counts = Pick<WriteResult, 'rowsAffected' | 'lastInsertId'>

/** The statements of one request to rqlite, and the functions that interpret its results. */
export interface WriteUnits {
  readonly statements: readonly RqliteStatement[]
  /** Whether the request needs the endpoint of rqlite that returns rows. */
  readonly returnsRows: boolean
  /** Input for the proof, a checksum by which replicas detect a missed write. Undefined if the statements only read, or need no proof. */
  readonly proof: ExecuteOptions['proof']
  /** Whether the results show that the request changed neither rows nor the schema. The effects of triggers are not considered. */
  changesNothing(results: readonly RqliteResult[]): boolean
  /** The outcome of each statement. For a transaction, the list ends at the first failure. @throws DbClusterError `OUTCOME_UNKNOWN`, `SQLITE_BUSY_SNAPSHOT` */
  collect(results: readonly RqliteResult[]): readonly StatementOutcome[]
  /** Describes the statements and the callers who sent them, for the database's history of writes. */
  sentBy(callers: SentWrites['callers']): SentWrites
}

/** The options of {@link writeUnits}. */
export interface Layout {
  /** A query from `checkVersion`, sent before all other statements. It fails if the data has changed since the transaction's reads. */
  readonly versionCheck?: RqliteStatement | undefined
  /** Whether to add the proof, a checksum by which replicas detect a missed write. Set this only if all nodes support proofs. @default false */
  readonly proves?: boolean
  /** The time that triggers and views see. @default that of this machine */
  readonly nowMs?: number
}

interface Unit {
  readonly planned: PlannedStatement
  /** The index of the statement's result in rqlite's response. */
  readonly at: number
  readonly countsAt: number | undefined
  /** The index of the COMMIT, if the statement has a transaction of its own. */
  readonly commitAt: number | undefined
  readonly end: number
}

/**
 * Builds one request to rqlite from the callers' statements and the node's helper statements.
 * @param transaction true to run all statements in one transaction. Required if any statement has an idempotency key
 */
export const writeUnits = (
  planned: readonly PlannedStatement[],
  transaction: boolean,
  { versionCheck, proves = false, nowMs = Date.now() }: Layout = {},
): WriteUnits => {
  const writes = planned.some(({ plan }) => !isRead(plan))
  const failures = proves && writes && !transaction ? new WriteFailures(planned) : undefined
  const returnsRows =
    versionCheck !== undefined ||
    planned.some(({ plan, assert }) => plan.returning || (isRead(plan) && assert !== true))
  const note = planned.some(({ key }) => key !== undefined) ? countNoter(planned) : undefined
  // Only a batch may read the counts before it has written. It must not see those of another request.
  const showsCounts = !transaction && planned.some((one) => isRead(one.plan) && readsLastCounts(one))
  const startsAtZero = showsCounts || note !== undefined || planned.some(({ showsRowid }) => showsRowid)
  const needsTable = returnsRows || startsAtZero || planned.some((one) => mayKeepOldId(one) || one.check !== undefined)
  const statements: RqliteStatement[] = versionCheck === undefined ? [] : [versionCheck]
  // Create the temporary table that the helper statements use. This also prevents rqlite from treating the whole request as a read.
  if (needsTable) statements.push(TEMPORARY)
  if (note !== undefined) statements.push(...CLEAR_NOTES)
  // Reset the last rowid to 0, its value after a restart. No idempotency key or trigger then stores the rowid of an earlier request.
  if (startsAtZero) statements.push(FORGET_ID)
  if (showsCounts) statements.push(FORGET_CHANGES)
  if (failures !== undefined) statements.push(failures.start)
  const push = (statement: RqliteStatement): number => statements.push(statement) - 1
  let clock = ''
  /** Adds SQL that sets the "current time" for triggers and views. Adds nothing if the previous statement used the same time. */
  const setTime = ({ moment }: PlannedStatement): void => {
    const sql = setClock(moment?.().nowMs ?? nowMs)
    if (sql !== clock) push({ sql })
    clock = sql
  }
  const forgets = forgetsId(planned)
  const units = planned.map((one, index): Unit => {
    const { plan, bound, check } = one
    const asQuery = returnsRows && (transaction || plan.returning)
    const as = (statement: RqliteStatement): RqliteStatement =>
      asQuery ? { ...statement, sql: `${AS_QUERY}${statement.sql}` } : statement
    setTime(one)
    for (const sql of one.before ?? []) push(as({ sql }))
    if (forgets(index)) push(FORGET_ID)
    if (check !== undefined && transaction) push(as({ sql: check }))
    const sizeCheck = one.ceilingBytes === undefined ? undefined : checkSize(one.ceilingBytes)
    const after = sizeCheck !== undefined && one.after?.length ? [...one.after, sizeCheck] : (one.after ?? [])
    const lastCheck = after.length === 0 ? sizeCheck : undefined
    if (lastCheck !== undefined && !transaction) push({ sql: 'BEGIN IMMEDIATE' })
    const isOneText = !transaction && (check !== undefined || after.length > 0)
    const text = isOneText ? { ...bound, sql: oneText(check, bound.sql, after) } : as(bound)
    const [noted, isQuery] = [isRead(plan) ? undefined : failures, asQuery && !isOneText]
    if (isQuery) for (const sql of noted?.beforeQuery(index) ?? []) push({ sql })
    const at = push(
      noted === undefined || isQuery ? text : { ...text, sql: noted.marked(index, text.sql, returnsRows) },
    )
    // The SQL from `oneText` begins its own transaction, and leaves it open on failure. Send ROLLBACK either way: it cannot undo a COMMIT.
    for (const sql of isOneText && after.length > 0 ? ['ROLLBACK'] : after) push(as({ sql }))
    const countsAt =
      asQuery && plan.kind === 'write' && one.counts === undefined
        ? push({ sql: `SELECT ${changesOf(one.changed)}, last_insert_rowid()` })
        : undefined
    if (note !== undefined && keepsCounts(one)) for (const sql of note(index)) push(as({ sql }))
    // Record the write's outcome, so that replicas can detect a missed write. If the size check below rolls the write back, the record is undone too.
    for (const sql of noted?.after(index, !isQuery) ?? []) push({ sql })
    let commitAt: number | undefined
    if (lastCheck !== undefined && transaction) push(as({ sql: lastCheck }))
    else if (lastCheck !== undefined) {
      commitAt = push({ sql: `${TEMPORARY.sql};${lastCheck};COMMIT` })
      push({ sql: 'ROLLBACK' })
    }
    return { planned: one, at, countsAt, commitAt, end: statements.length }
  })
  if (note !== undefined) for (const sql of storeKeys(planned)) push({ sql: returnsRows ? `${AS_QUERY}${sql}` : sql })
  if (planned.some(({ fillsPool }) => fillsPool)) for (const sql of EMPTY_POOL) push({ sql })
  if (writes) push(raiseVersion())
  const collect = (results: readonly RqliteResult[], read = outcomeOf): readonly StatementOutcome[] => {
    const refusal = versionCheck && results[0]?.error
    if (refusal !== undefined) throw refusal.message.includes(CHANGED_MARKER) ? changed() : writeError(refusal)
    return transaction ? untilFailed(units, results, read) : units.map((unit) => read(unit, results))
  }
  const sentBy: WriteUnits['sentBy'] = (callers) => ({
    callers,
    isAtomic: transaction,
    positions: () => units.map(({ planned: statement, at }) => ({ statement, at, sql: statement.bound.sql })),
    // If the data version check failed, no statement has run, so there are no outcomes.
    outcomes: (results) => (results.length > (versionCheck ? 1 : 0) ? collect(results, withoutRows) : []),
  })
  const proof = proves && writes ? { misses: failures?.expression } : undefined
  const changesNothing = (results: readonly RqliteResult[]): boolean =>
    note === undefined &&
    versionCheck === undefined &&
    units.every((unit) => isWithoutEffect(unit.planned, withoutRows(unit, results)))
  return { statements, returnsRows, proof, changesNothing, collect, sentBy }
}

/**
 * Joins `check`, `sql` and `after` into one SQL string, so that rqlite stops at the first statement that fails.
 * Separate strings would not work: outside a transaction, rqlite runs the next string even after a failure.
 */
const oneText = (check: string | undefined, sql: string, after: readonly string[]): string => {
  const first = check === undefined ? TEMPORARY.sql : `${CHECK} ${check}`
  return after.length === 0 ? `${first};${sql}` : `${first};BEGIN IMMEDIATE;${sql}\n;${after.join(';')};COMMIT`
}

/** Returns a function that says whether to reset SQLite's last rowid before a statement. Without a reset, an insert could report an old rowid. */
const forgetsId = (planned: readonly PlannedStatement[]): ((index: number) => boolean) => {
  const lastShown = planned.findLastIndex(({ showsRowid }) => showsRowid)
  // A request with such a trigger begins with a reset, so its first insert needs none.
  const first =
    lastShown < 0
      ? planned.findIndex((one) => one.setsRowid === true || (one.plan.isInsert && !readsLastCounts(one)))
      : -1
  const lastCall =
    planned.length > 2
      ? planned.findLastIndex(({ plan }) => firstCallOf(plan.sql, ['last_insert_rowid']) !== undefined)
      : -1
  const lastUse = Math.max(lastShown, lastCall)
  // Do not reset after the first insert while a call of `last_insert_rowid()` is still to come: that call could then return 0.
  return (index) => mayKeepOldId(planned[index] as PlannedStatement) && (index <= first || index > lastUse)
}

/** Whether the statement is an insert that could wrongly report the rowid of an earlier insert. */
export const mayKeepOldId = (statement: CheckedStatement): boolean =>
  statement.plan.isInsert && statement.setsRowid !== true && !readsLastCounts(statement)

const untilFailed = (
  units: readonly Unit[],
  results: readonly RqliteResult[],
  read: typeof outcomeOf,
): readonly StatementOutcome[] => {
  const failed = results.findIndex((result) => result.error !== undefined)
  if (failed < 0) return units.map((unit) => read(unit, results))
  if (failed < results.length - 1) {
    throw new DbClusterError(
      'OUTCOME_UNKNOWN',
      'rqlited went on with a transaction after one of its statements failed',
      {
        hint: 'read back what it should have changed, and report the version of rqlited',
      },
    )
  }
  // Find the client statement that failed. If a helper statement at the end of the request failed, blame the last client statement.
  const index = units.findIndex(({ end }, at) => failed < end || at === units.length - 1)
  return units
    .slice(0, index + 1)
    .map((unit, at) => (at < index ? read(unit, results) : failure(unit.planned, results[failed])))
}

const outcomeOf = (unit: Unit, results: readonly RqliteResult[]): StatementOutcome => {
  const outcome = withoutRows(unit, results)
  const { plan, assert, rows } = unit.planned
  if ('error' in outcome || assert === true || (!plan.returning && !isRead(plan))) return outcome
  const result = results[unit.at] as RqliteResult
  const read = rows?.(result) ?? { columns: result.columns, rows: result.rows }
  return { result: { ...outcome.result, ...read } }
}

const withoutRows = ({ planned, at, countsAt, commitAt }: Unit, results: readonly RqliteResult[]): StatementOutcome => {
  const result = results[at]
  noteOwnTime(planned, result?.timeMs)
  if (result === undefined || result.error !== undefined) return failure(planned, result)
  const commit = commitAt === undefined ? result : results[commitAt]
  if (commit === undefined || commit.error !== undefined) return failure(planned, commit)
  const { plan } = planned
  const counts =
    plan.kind !== 'write'
      ? NOTHING
      : (planned.counts?.(result) ?? countsOf(result, countsAt === undefined ? undefined : results[countsAt]))
  return { result: countsAfter(planned, counts.rowsAffected, counts.lastInsertId) }
}

const NOTHING = { rowsAffected: 0, lastInsertId: 0 } as const

const countsOf = (own: RqliteResult, asked: RqliteResult | undefined): Counts => {
  if (asked === undefined) return own
  const [changes, id] = asked.rows[0] ?? []
  return { rowsAffected: Number(changes ?? 0), lastInsertId: typeof id === 'bigint' ? id : Number(id ?? 0) }
}

const failure = ({ explain }: PlannedStatement, result: RqliteResult | undefined): StatementOutcome => {
  const error =
    result?.error ?? new DbClusterError('INTERNAL', 'rqlited left out a result', { details: { outcome: 'unknown' } })
  return { error: writeError(explain?.(error) ?? error) }
}

/** Converts a local fault, such as a full disk, to `OUTCOME_UNKNOWN` if other replicas may have applied the write. Keeps other errors unchanged. */
export const writeError = (error: DbClusterError): DbClusterError =>
  isReplicaFault(error.code) && certaintyOf(error) === 'unknown' ? onOneReplica(error) : error

/** Builds the error for a write that failed because of a local fault. Healthy replicas still apply the write, because it is in the Raft log. */
const onOneReplica = (cause: DbClusterError): DbClusterError =>
  new DbClusterError(
    'OUTCOME_UNKNOWN',
    `the replica that answered could not carry it out (${cause.message}); others may have`,
    {
      hint: 'read back what it should have changed; look at the disk and memory of the node that leads this database',
      details: { outcome: 'unknown', sqlite: cause.code },
      cause,
    },
  )

import { DbClusterError, type RowsResult, type WriteResult } from '@dbcluster/protocol'
import {
  outcomeOf as certaintyOf,
  type ExecuteOptions,
  isReplicaFault,
  type RqliteResult,
  type RqliteStatement,
} from '@dbcluster/rqlite'
import { firstCallOf, isRead, setClock } from '@dbcluster/sql'
import type { CheckedStatement } from '../check-statements.js'
import { noteOwnTime } from '../own-time.js'
import type { StatementOutcome } from '../results.js'
import { CLEAR_NOTES, countNoter, FORGET_ID, TEMPORARY } from './counts.js'
import { CHANGED_MARKER, changed, DIFFERS_MARKER, isWithoutEffect, raiseVersion } from './data-version.js'
import { keepsCounts, storeKeys } from './key-table.js'
import { Misses } from './misses.js'
import type { SentWrites } from './sent-writes.js'
import { checkSize } from './size-limit.js'

/** Runs a query so that its failure ends the text that it begins. rqlite takes a text that begins with a SELECT for a read. */
const CHECK = 'REPLACE INTO temp._dbcluster_insert'
const COUNTS: RqliteStatement = { sql: 'SELECT changes(), last_insert_rowid()' }

/** The last statement of a trial. It fails, and so rolls back everything before it. */
export const UNDO: RqliteStatement = { sql: "SELECT json_extract('{}','dbcluster only tried this')" }

/** The counts again, if the rows are as many as expected. */
const countsOfTried = (changed: number): RqliteStatement => ({
  sql: `SELECT CASE changes() WHEN ${changed} THEN ${changed} ELSE json_extract('{}','${DIFFERS_MARKER}') END, last_insert_rowid()`,
})

/**
 * Put before a statement, in the same text, it makes rqlite's /db/request run the statement as a query: SQLite steps the
 * text's last statement, whatever it is. Without it rows of RETURNING are lost wherever rqlite's own parser does not
 * understand the statement, and a transaction is committed although one of its statements did not compile or its
 * RETURNING failed (measured; DESIGN.md).
 */
export const AS_QUERY = 'SELECT 1;'

/** Functions that report on the previous statement. The node must put none of its own statements in between. */
export const callsPast = (sql: string): boolean =>
  firstCallOf(sql, ['last_insert_rowid', 'changes'], { withoutArguments: true }) !== undefined

/** A statement in the form that rqlite gets, and the way to decode its rows. */
export interface PlannedStatement extends CheckedStatement {
  readonly bound: RqliteStatement
  /** Decodes its rows. @default they are exact as they come */
  rows?(result: RqliteResult): RowsResult
  /** Takes its counts from its rows. @default rqlite reports them, or a second statement does */
  readonly counts?: ((result: RqliteResult) => Counts) | undefined
  /** Turns an error about its rewritten form into one for the caller. */
  explain?(error: DbClusterError): DbClusterError
}

type Counts = Pick<WriteResult, 'rowsAffected' | 'lastInsertId'>

/** Statements as they go to rqlite in one request, and the way back. */
export interface WriteUnits {
  readonly statements: readonly RqliteStatement[]
  /** They must go to rqlite's endpoint that gives rows. */
  readonly returnsRows: boolean
  /** Undefined if they only read, or need no proof. */
  readonly proof: ExecuteOptions['proof']
  /** Whether none of these outcomes has changed a row or the schema. Triggers are not considered. */
  changesNothing(results: readonly RqliteResult[]): boolean
  /** What each did; in a transaction up to the first failure. @throws DbClusterError `OUTCOME_UNKNOWN`, `SQLITE_BUSY_SNAPSHOT` */
  collect(results: readonly RqliteResult[]): readonly StatementOutcome[]
  /** Describes them for the history. */
  sentBy(callers: SentWrites['callers']): SentWrites
}

/** What a request needs beside its statements. */
interface Layout {
  /** A query from `checkVersion`, which comes before all other statements. */
  readonly versionCheck?: RqliteStatement | undefined
  /** The network has the level for proofs. @default false */
  readonly proves?: boolean
}

interface Unit {
  readonly planned: PlannedStatement
  /** Where its own result is, counted from the first of all. */
  readonly at: number
  readonly countsAt: number | undefined
  /** The commit of a statement that has a transaction of its own. */
  readonly commitAt: number | undefined
  readonly end: number
}

/**
 * Lays statements out for one request.
 * @param transaction must be true if a statement has a key
 */
export const writeUnits = (
  planned: readonly PlannedStatement[],
  transaction: boolean,
  { versionCheck, proves = false }: Layout = {},
): WriteUnits => {
  const writes = planned.some(({ plan }) => !isRead(plan))
  const misses = proves && writes && !transaction ? new Misses(planned) : undefined
  const returnsRows =
    versionCheck !== undefined ||
    planned.some(({ plan, assert }) => plan.returning || (isRead(plan) && assert !== true))
  const note = planned.some(({ key }) => key !== undefined) ? countNoter(planned) : undefined
  const needsTable =
    returnsRows || note !== undefined || planned.some((one) => mayKeepOldId(one) || one.check !== undefined)
  const statements: RqliteStatement[] = versionCheck === undefined ? [] : [versionCheck]
  // This statement also keeps rqlite from taking the request for a read.
  if (needsTable) statements.push(TEMPORARY)
  // A stored id must not come from an earlier request, which a restarted replica has not run.
  if (note !== undefined) statements.push(...CLEAR_NOTES, FORGET_ID)
  if (misses !== undefined) statements.push(misses.start)
  const push = (statement: RqliteStatement): number => statements.push(statement) - 1
  const beganAtMs = Date.now()
  let clock = ''
  /** For triggers and views. */
  const setTime = ({ moment }: PlannedStatement): void => {
    const sql = setClock(moment?.().nowMs ?? beganAtMs)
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
    if (forgets(index)) push(FORGET_ID)
    if (check !== undefined && transaction) push(as({ sql: check }))
    const sizeCheck = one.ceilingBytes === undefined ? undefined : checkSize(one.ceilingBytes)
    const after = sizeCheck !== undefined && one.after?.length ? [...one.after, sizeCheck] : (one.after ?? [])
    const lastCheck = after.length === 0 ? sizeCheck : undefined
    if (lastCheck !== undefined && !transaction) push({ sql: 'BEGIN IMMEDIATE' })
    const isOneText = !transaction && (check !== undefined || after.length > 0)
    const text = isOneText ? { ...bound, sql: oneText(check, bound.sql, after) } : as(bound)
    const [noted, isQuery] = [isRead(plan) ? undefined : misses, asQuery && !isOneText]
    if (isQuery) for (const sql of noted?.beforeQuery(index) ?? []) push({ sql })
    const at = push(
      noted === undefined || isQuery ? text : { ...text, sql: noted.marked(index, text.sql, returnsRows) },
    )
    // ROLLBACK has an effect only if the text has failed.
    for (const sql of isOneText && after.length > 0 ? ['ROLLBACK'] : after) push(as({ sql }))
    const countsAt =
      asQuery && plan.kind === 'write' && one.counts === undefined
        ? push(one.changed === undefined ? COUNTS : countsOfTried(one.changed))
        : undefined
    if (note !== undefined && keepsCounts(one)) for (const sql of note(index)) push(as({ sql }))
    // The note is within the transaction of a size check, and is rolled back with it.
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
  if (writes) push(raiseVersion())
  const collect = (results: readonly RqliteResult[], read = outcomeOf): readonly StatementOutcome[] => {
    const refusal = versionCheck && results[0]?.error
    if (refusal !== undefined) throw refusal.message.includes(CHANGED_MARKER) ? changed() : writeError(refusal)
    return transaction ? untilFailed(units, results, read) : units.map((unit) => read(unit, results))
  }
  const sentBy: WriteUnits['sentBy'] = (callers) => ({
    callers,
    isAtomic: transaction,
    places: () => units.map(({ planned: statement, at }) => ({ statement, at, sql: statement.bound.sql })),
    // No statement has run if the check of the version has failed.
    outcomes: (results) => (results.length > (versionCheck ? 1 : 0) ? collect(results, withoutRows) : []),
  })
  const proof = proves && writes ? { misses: misses?.expression } : undefined
  const changesNothing = (results: readonly RqliteResult[]): boolean =>
    note === undefined &&
    versionCheck === undefined &&
    units.every((unit) => isWithoutEffect(unit.planned, withoutRows(unit, results)))
  return { statements, returnsRows, proof, changesNothing, collect, sentBy }
}

/** Outside of a transaction, only statements of the same text stop at a failure. */
const oneText = (check: string | undefined, sql: string, after: readonly string[]): string => {
  const first = check === undefined ? TEMPORARY.sql : `${CHECK} ${check}`
  return after.length === 0 ? `${first};${sql}` : `${first};BEGIN IMMEDIATE;${sql}\n;${after.join(';')};COMMIT`
}

/**
 * Whether the statement at an index gets {@link FORGET_ID}. An id of the same request stays if a later statement asks for it: in
 * SQLite, an insert that adds no row leaves last_insert_rowid() as it is.
 */
const forgetsId = (planned: readonly PlannedStatement[]): ((index: number) => boolean) => {
  const first = planned.findIndex(
    ({ plan, setsRowid }) => setsRowid === true || (plan.isInsert && !callsPast(plan.sql)),
  )
  const lastUse =
    planned.length > 2
      ? planned.findLastIndex(({ plan }) => firstCallOf(plan.sql, ['last_insert_rowid']) !== undefined)
      : -1
  return (index) => mayKeepOldId(planned[index] as PlannedStatement) && (index <= first || index > lastUse)
}

/** Whether an insert could report the id of an earlier one. */
export const mayKeepOldId = ({ plan, setsRowid }: CheckedStatement): boolean =>
  plan.isInsert && setsRowid !== true && !callsPast(plan.sql)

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
  // The statements that store keys and raise the version belong to no unit. Their failure counts for the last one.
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
  const { rowsAffected } = counts
  return { result: { rowsAffected, lastInsertId: plan.isInsert && rowsAffected > 0 ? counts.lastInsertId : 0 } }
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

/** The error that the caller gets for a failed statement: `OUTCOME_UNKNOWN` if the replica itself was at fault. */
export const writeError = (error: DbClusterError): DbClusterError =>
  isReplicaFault(error.code) && certaintyOf(error) === 'unknown' ? onOneReplica(error) : error

/** The statement is in the Raft log. Other replicas with enough disk and memory have applied it. */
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

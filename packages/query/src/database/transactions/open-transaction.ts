import {
  DbClusterError,
  isStatementRefusal,
  type Statement,
  toDbClusterError,
  type WriteResult,
} from '@dbcluster/protocol'
import type { Trial } from '@dbcluster/reader'
import { isRead, type TransactionControl, transactionControl } from '@dbcluster/sql'
import { type CheckedStatement, planStatements } from '../check-statements.js'
import type { Execution } from '../execution.js'
import { atIndex, atStatement } from '../failures.js'
import type { QueryGates } from '../gates.js'
import type { LocalDatabase } from '../local-database.js'
import { checkResultSize, type StatementOutcome } from '../results.js'
import { DIFFERS_MARKER } from '../writes/data-version.js'
import { deterministically, type Send } from '../writes/deterministic-writes.js'
import { withExactCodes } from '../writes/exact-codes.js'
import { plainly, withExactRows } from '../writes/exact-rows.js'
import { knownSchema } from '../writes/known-schema.js'
import { needsCheck, type Rehearsals } from '../writes/rehearse.js'
import { resultColumns } from '../writes/result-columns.js'
import { limitTogether } from '../writes/size-limit.js'
import { commitWithoutForeignKeys, type FencedOutcome, onCopy, onLeader, runFenced } from './fenced.js'
import { fixedMoment } from './fixed-moment.js'
import { Journal } from './journal.js'
import { partsOf, refusePartialFailure } from './parts.js'
import { readFenced } from './read-fenced.js'
import { rollsBack } from './rolls-back.js'

const TRIAL = { transaction: true, repeatable: true, readsOnCopy: true }

/** What statements gave, up to the one that failed. */
export interface Progress {
  readonly results: readonly WriteResult[]
  readonly failure?: DbClusterError
  /** The failure has ended the transaction. */
  readonly isOver?: boolean
}

/** What the open transactions of a node share. */
export interface OpenTransactionComponents {
  readonly gates: Pick<QueryGates, 'enterAsleep' | 'wantedMs'>
  readonly rehearsals: Pick<Rehearsals, 'check'>
  /** Takes memory from the share of the app. @throws DbClusterError `OVERLOADED` */
  readonly hold: (bytes: number) => () => void
  /** Takes a place for a copy from the share of the app; undefined if it has none left. */
  readonly takeCopyPlace: () => (() => void) | undefined
}

/**
 * A transaction that stays open between requests. It changes nothing until its commit: each request runs all earlier writes again,
 * then its own statements, and rolls everything back. So a client that disappears leaves nothing behind. SQLite itself computes
 * each result: on a copy of a small database, or else in the leader's rqlited.
 */
export class OpenTransaction {
  readonly #components: OpenTransactionComponents
  readonly database: LocalDatabase
  readonly clusterId: string
  /** Lets the database sleep. */
  readonly #leave: () => void
  /** Lets others write. */
  #unlock: (() => void) | undefined
  /** `none` after the copy has failed: rqlited runs the statements from then on. The first write tries a new copy. */
  #copy: Trial | 'none' | undefined
  #leaveCopyPlace: (() => void) | undefined
  readonly #journal: Journal
  /** The version of the data that it began with. */
  #version: number | undefined
  #hasEnded = false
  readonly #suspendsForeignKeys: boolean

  /** @param foreignKeys whether they count, if the database has them */
  constructor(components: OpenTransactionComponents, execution: Execution, foreignKeys: boolean) {
    const { database, clusterId, limits } = execution
    this.#suspendsForeignKeys = execution.foreignKeys && !foreignKeys
    this.#components = components
    this.#journal = new Journal({ statementsMax: limits.statementsMax, hold: components.hold })
    this.database = database
    this.clusterId = clusterId
    this.#leave = components.gates.enterAsleep(database.name, 'interact')
  }

  /** Whether it keeps others from writing. */
  get hasWriteLock(): boolean {
    return this.#unlock !== undefined
  }

  /** Keeps others from writing from now on. @throws DbClusterError `SQLITE_BUSY`, `TIMEOUT`, `CANCELLED` */
  async takeWriteLock({ deadline }: Execution): Promise<void> {
    this.#unlock ??= await this.database.writeLock.acquire('exclusive', deadline)
    if (this.#hasEnded) this.end()
  }

  /** Gives up what it holds. Idempotent. */
  end(): void {
    this.#hasEnded = true
    this.#journal.close()
    this.#dropCopy()
    this.#unlock?.()
    this.#unlock = undefined
    this.#leave()
  }

  /**
   * Runs statements up to the first one that fails.
   * @param commits whether what the transaction did stays if none does
   * @throws DbClusterError what ends the transaction: `SQLITE_BUSY`, `SQLITE_BUSY_SNAPSHOT`, and why the replica did not answer
   */
  async run(given: Execution, statements: readonly Statement[], commits: boolean): Promise<Progress> {
    const suspends = this.#suspendsForeignKeys
    const execution = suspends ? { ...given, foreignKeys: false, suspendsForeignKeys: true } : given
    const results: WriteResult[] = []
    // A commit without foreign keys gives no rows, so the statements are tried before it.
    for (const part of partsOf(statements, commits ? (suspends ? 'after' : 'with') : undefined)) {
      const control = transactionControl(part.statements[0]?.sql ?? '')
      const progress =
        control === undefined ? await this.#runPart(execution, part.statements, part.commits) : this.#control(control)
      results.push(...progress.results)
      const { failure } = progress
      if (failure !== undefined) return { ...progress, results, failure: atIndex(failure, results.length) }
    }
    return { results }
  }

  async #runPart(execution: Execution, statements: readonly Statement[], commits: boolean): Promise<Progress> {
    try {
      return await this.#runTogether(execution, statements, commits)
    } catch (thrown) {
      const error = toDbClusterError(thrown)
      if (!isStatementRefusal(error)) throw error
      // A deferred constraint fails the commit and no statement: all of them have results then.
      const isOfCommit = commits && error.code === 'SQLITE_CONSTRAINT_FOREIGNKEY' && error.statementIndex === undefined
      const count = isOfCommit ? statements.length : (error.statementIndex ?? 0)
      const before = count === 0 ? { results: [] } : await this.#runPart(execution, statements.slice(0, count), false)
      return { failure: error, ...before }
    }
  }

  /** @throws DbClusterError a refusal has the index of its statement among these */
  async #runTogether(execution: Execution, statements: readonly Statement[], commits: boolean): Promise<Progress> {
    const added = planStatements(execution.planner, statements).map((one) => ({ ...one, moment: fixedMoment() }))
    const before = this.#journal.writes
    if (added.length === 0 && before.length === 0) return { results: [] }
    for (const [index, { plan }] of added.entries()) atStatement(index, () => refusePartialFailure(plan.sql))
    const writes = added.filter(({ plan }) => !isRead(plan))
    if (writes.length > 0) {
      this.#journal.reserve(writes)
      // Others may have written since the copy was taken. On a new copy, the version check notices that.
      if (before.length === 0) this.#dropCopy()
      await this.takeWriteLock(execution)
    }
    const { outcomes: all, sent } = await this.#try(execution, [...before, ...added], commits)
    // The commit is in the Raft log, although the replica here could not apply it.
    const unknown = errorsOf(all).find(({ code }) => code === 'OUTCOME_UNKNOWN')
    if (commits && unknown !== undefined) throw unknown
    const [undone] = errorsOf(all.slice(0, before.length))
    if (undone !== undefined) throw undone.code === 'DATABASE_FULL' ? undone : this.#differs(undone)
    const outcomes = all.slice(before.length)
    const results = outcomes.flatMap((outcome) => ('error' in outcome ? [] : [outcome.result]))
    checkResultSize(results, { limits: execution.limits, isApplied: commits && results.length === added.length })
    const isTried = typeof this.#copy === 'object'
    const done = added.slice(0, results.length).map((one, at) => ({
      ...one,
      changed: isTried && one.plan.kind === 'write' ? results[at]?.rowsAffected : undefined,
    }))
    const [failure] = errorsOf(outcomes)
    const isOver = failure !== undefined && (await rollsBack(execution, sent.slice(0, all.length), failure))
    this.#journal.add(done.filter(({ plan }) => !isRead(plan)))
    return failure === undefined ? { results } : { results, failure, isOver }
  }

  async #try(execution: Execution, statements: readonly CheckedStatement[], keeps: boolean): Promise<Tried> {
    const earlier = this.#journal.writes.length
    const hasReads = statements.some(({ plan }) => isRead(plan))
    const limited = limitTogether(statements, execution.sizeLimit, earlier)
    let sent = statements
    const attempt: Send = async (rewritten, forRqlited) => {
      sent = rewritten
      const onlyReads = rewritten.every(({ plan }) => isRead(plan))
      const done =
        (keeps && !onlyReads ? undefined : await this.#tryOnCopy(execution, rewritten)) ??
        (onlyReads
          ? await readFenced(execution, rewritten, { version: this.#version, hasWriteLock: this.hasWriteLock })
          : await this.#onLeader({ ...execution, statements }, hasReads ? await forRqlited() : rewritten, keeps))
      if (done === undefined) throw new DbClusterError('INTERNAL', 'rqlited left out all results')
      this.#version = done.version
      return withExactCodes({ ...execution, statements }, done.outcomes, true)
    }
    try {
      return {
        outcomes: await deterministically(execution, limited, TRIAL, attempt),
        sent,
      }
    } catch (thrown) {
      const error = toDbClusterError(thrown)
      const { statementIndex: index } = error
      if (index === undefined || !isStatementRefusal(error)) throw error
      throw index < earlier ? this.#differs(error) : atIndex(error, index - earlier)
    }
  }

  /** @param execution has the statements as they were given */
  async #onLeader(
    execution: Execution,
    rewritten: readonly CheckedStatement[],
    keeps: boolean,
  ): Promise<FencedOutcome | undefined> {
    if (keeps && this.#suspendsForeignKeys) return commitWithoutForeignKeys(execution, rewritten, this.#version)
    const known = this.#journal.writes.length
    const rehearsed = { isMigration: false, known }
    if (needsCheck(execution.statements, rehearsed)) await this.#components.rehearsals.check(execution, rehearsed)
    const exact = withExactRows(rewritten, await resultColumns(execution, known))
    return runFenced(exact, this.#version, onLeader(execution, keeps))
  }

  /** Reads need a copy with all acknowledged writes. Writes do not: the commit checks the version. */
  async #tryOnCopy(execution: Execution, rewritten: readonly CheckedStatement[]): Promise<FencedOutcome | undefined> {
    // The rows of RETURNING come from rqlited, which will also commit them.
    if (this.#copy === 'none' || rewritten.slice(this.#journal.writes.length).some(({ plan }) => plan.returning))
      return undefined
    const onlyReads = rewritten.every(({ plan }) => isRead(plan))
    // Such a write would succeed on the copy, and fail only at the commit.
    const writes = rewritten.slice(this.#journal.writes.length).flatMap(({ plan }) => (isRead(plan) ? [] : [plan]))
    if (writes.length > 0 && execution.dialect.mayNotCompile(writes, await knownSchema(execution))) return undefined
    this.#copy ??= await this.#takeCopy(execution, onlyReads)
    const tried = this.#copy && (await runFenced(plainly(rewritten), this.#version, onCopy(this.#copy)))
    if (tried !== undefined) return tried
    this.#dropCopy()
    this.#copy = 'none'
    return undefined
  }

  /** Copies the database as it is now; undefined where that is not worth it, or fails: then rqlited gets the statements. */
  async #takeCopy({ foreignKeys, deadline, reader }: Execution, proven: boolean): Promise<Trial | undefined> {
    const { database } = this
    this.#leaveCopyPlace = database.trustsCopies ? this.#components.takeCopyPlace() : undefined
    if (this.#leaveCopyPlace === undefined) return undefined
    try {
      const { file } = await database.leaseForWrite(proven ? 'strong' : 'none', deadline)
      return await reader.copy(file.path, foreignKeys)
    } catch {
      return undefined
    }
  }

  /** rqlited and the copy do not agree on a statement: their versions of SQLite differ. */
  #differs(cause: DbClusterError): DbClusterError {
    this.database.trustsCopies = false
    const why = cause.message.includes(DIFFERS_MARKER) ? 'it changes another number of rows' : cause.message
    return new DbClusterError('SQLITE_BUSY_SNAPSHOT', `a statement does not do the same as before: ${why}`, {
      hint: 'nothing of the transaction was applied: run it again from its first statement',
      cause,
    })
  }

  #dropCopy(): void {
    if (this.#copy !== 'none') this.#copy?.drop()
    this.#copy = undefined
    this.#leaveCopyPlace?.()
  }

  #control(control: TransactionControl): Progress {
    try {
      if (!('name' in control)) throw new DbClusterError('SQL_ERROR', `cannot ${control.kind} within this request`)
      if (control.kind === 'savepoint') this.#journal.savepoint(control.name)
      else this.#journal.leave(control.name, control.kind)
      return { results: [{ rowsAffected: 0, lastInsertId: 0 }] }
    } catch (thrown) {
      const failure = toDbClusterError(thrown)
      if (isStatementRefusal(failure)) return { results: [], failure }
      throw failure
    }
  }
}

/** What statements gave, and the form in which they ran. */
interface Tried {
  readonly outcomes: readonly StatementOutcome[]
  readonly sent: readonly CheckedStatement[]
}

const errorsOf = (outcomes: readonly StatementOutcome[]): readonly DbClusterError[] =>
  outcomes.flatMap((outcome) => ('error' in outcome ? [outcome.error] : []))

import {
  DbClusterError,
  isStatementRefusal,
  type Statement,
  toDbClusterError,
  type WriteResult,
} from '@dbcluster/protocol'
import type { DatabaseFile, Trial } from '@dbcluster/reader'
import { isRead, type TransactionControl, transactionControl } from '@dbcluster/sql'
import { type GivenStatement, planStatements } from '../check-statements.js'
import { atIndex, atStatement } from '../failures.js'
import type { QueryGates } from '../gates.js'
import { plainly, withExactRows } from '../reads/exact-rows.js'
import { readForNode } from '../reads/read-file.js'
import { checkResultSize } from '../reads/result-size.js'
import type { Run } from '../run.js'
import { deterministically } from '../writes/deterministic-writes.js'
import { needsCheck, type Rehearsals } from '../writes/rehearse.js'
import { DIFFERS_MARKER, type UnitOutcome } from '../writes/write-units.js'
import { type FencedOutcome, onCopy, onLeader, runFenced } from './fenced.js'
import { fixedMoment } from './fixed-moment.js'
import { Journal } from './journal.js'
import { readFenced } from './read-fenced.js'
import { rollsBack } from './rolls-back.js'
import type { WriteGates } from './write-gates.js'

/** What statements gave, up to the one that failed. */
export interface Progress {
  readonly results: readonly WriteResult[]
  readonly failure?: DbClusterError
  /** The failure has ended the transaction. */
  readonly isOver?: boolean
}

/** What the open transactions of a node share. */
export interface OpenTransactionComponents {
  readonly gates: Pick<QueryGates, 'enterAsleep'>
  readonly writeGates: WriteGates
  readonly rehearsals: Pick<Rehearsals, 'check'>
  /** Databases of which no copies are taken any more: rqlited did something else than a copy. */
  readonly distrusted: Set<string>
  /** Takes memory from the share of the app. @throws DbClusterError `OVERLOADED` */
  readonly hold: (bytes: number) => () => void
  /** Takes a place for a copy from the share of the app; undefined if it has none left. */
  readonly takeCopyPlace: () => (() => void) | undefined
}

/**
 * A transaction that stays open between requests. It changes nothing until its commit: each request carries out all earlier writes
 * once more, then its own statements, and undoes it all. So a caller that goes away leaves nothing behind, and SQLite itself tells
 * what each statement gives: on a copy of a small database, else through the leader's rqlited.
 */
export class OpenTransaction {
  readonly #components: OpenTransactionComponents
  readonly name: string
  readonly clusterId: string
  /** Lets the database sleep. */
  readonly #leave: () => void
  /** Lets others write. */
  #leaveWriteGate: (() => void) | undefined
  /** `none` after the copy gave no answer: rqlited is asked from then on. The first write tries a new copy. */
  #copy: Trial | 'none' | undefined
  #leaveCopyPlace: (() => void) | undefined
  readonly #journal: Journal
  /** Of the data that it began with. */
  #version: number | undefined
  #hasEnded = false

  constructor(components: OpenTransactionComponents, { name, clusterId, limits }: Run) {
    this.#components = components
    this.#journal = new Journal({ statementsMax: limits.statementsMax, hold: components.hold })
    this.name = name
    this.clusterId = clusterId
    this.#leave = components.gates.enterAsleep(name, 'interact')
  }

  /** Whether it keeps others from writing. */
  get hasWriteGate(): boolean {
    return this.#leaveWriteGate !== undefined
  }

  /** Keeps others from writing from now on. @throws DbClusterError `SQLITE_BUSY`, `TIMEOUT`, `CANCELLED` */
  async takeWriteGate({ name, deadline }: Run): Promise<void> {
    this.#leaveWriteGate ??= await this.#components.writeGates.pass(name, true, deadline)
    if (this.#hasEnded) this.end()
  }

  /** Gives up what it holds. Idempotent. */
  end(): void {
    this.#hasEnded = true
    this.#journal.close()
    this.#dropCopy()
    this.#leaveWriteGate?.()
    this.#leaveWriteGate = undefined
    this.#leave()
  }

  /**
   * Runs statements up to the first one that fails.
   * @param commits whether what the transaction did stays if none does
   * @throws DbClusterError what ends the transaction: `SQLITE_BUSY`, `SQLITE_BUSY_SNAPSHOT`, and why the replica did not answer
   */
  async run(run: Run, statements: readonly Statement[], commits: boolean): Promise<Progress> {
    const results: WriteResult[] = []
    for (const part of partsOf(statements, commits)) {
      const control = transactionControl(part[0]?.sql ?? '')
      const isLast = results.length + part.length === statements.length
      const progress =
        control === undefined ? await this.#runPart(run, part, commits && isLast) : this.#control(control)
      results.push(...progress.results)
      const { failure } = progress
      if (failure !== undefined) return { ...progress, results, failure: atIndex(failure, results.length) }
    }
    return { results }
  }

  async #runPart(run: Run, statements: readonly Statement[], commits: boolean): Promise<Progress> {
    try {
      return await this.#runTogether(run, statements, commits)
    } catch (thrown) {
      const error = toDbClusterError(thrown)
      if (!isStatementRefusal(error)) throw error
      // A deferred constraint fails the commit and no statement: all of them have results then.
      const isOfCommit = commits && error.code === 'SQLITE_CONSTRAINT_FOREIGNKEY' && error.statementIndex === undefined
      const count = isOfCommit ? statements.length : (error.statementIndex ?? 0)
      const before = count === 0 ? { results: [] } : await this.#runPart(run, statements.slice(0, count), false)
      return { failure: error, ...before }
    }
  }

  /** @throws DbClusterError a refusal has the index of its statement among these */
  async #runTogether(run: Run, statements: readonly Statement[], commits: boolean): Promise<Progress> {
    const added = planStatements(run.planner, statements).map((given) => ({ ...given, moment: fixedMoment() }))
    const before = this.#journal.writes
    if (added.length === 0 && before.length === 0) return { results: [] }
    for (const [index, { plan }] of added.entries()) atStatement(index, () => refusePartialFailure(plan.sql))
    const writes = added.filter(({ plan }) => !isRead(plan))
    if (writes.length > 0) {
      this.#journal.reserve(writes)
      // Others may have written since the copy was taken. On a new copy, the version check notices that.
      if (before.length === 0) this.#dropCopy()
      await this.takeWriteGate(run)
    }
    const { outcomes: all, sent } = await this.#try(run, [...before, ...added], commits)
    // The commit is in the Raft log, though the replica here could not carry it out.
    const unknown = errorsOf(all).find(({ code }) => code === 'OUTCOME_UNKNOWN')
    if (commits && unknown !== undefined) throw unknown
    const [undone] = errorsOf(all.slice(0, before.length))
    if (undone !== undefined) throw this.#differs(run, undone)
    const outcomes = all.slice(before.length)
    const results = outcomes.flatMap((outcome) => ('error' in outcome ? [] : [outcome.result]))
    checkResultSize(results, run.limits, commits && results.length === added.length)
    const isTried = typeof this.#copy === 'object'
    const done = added.slice(0, results.length).map((given, at) => ({
      ...given,
      changed: isTried && given.plan.kind === 'write' ? results[at]?.rowsAffected : undefined,
    }))
    const [failure] = errorsOf(outcomes)
    const isOver = failure !== undefined && (await rollsBack(run, sent.slice(0, all.length), failure))
    this.#journal.add(done.filter(({ plan }) => !isRead(plan)))
    return failure === undefined ? { results } : { results, failure, isOver }
  }

  async #try(run: Run, given: readonly GivenStatement[], keeps: boolean): Promise<Tried> {
    const earlier = this.#journal.writes.length
    let sent = given
    const attempt = async (rewritten: readonly GivenStatement[]): Promise<readonly UnitOutcome[]> => {
      sent = rewritten
      const onlyReads = rewritten.every(({ plan }) => isRead(plan))
      const done =
        (keeps && !onlyReads ? undefined : await this.#tryOnCopy(run, rewritten)) ??
        (onlyReads
          ? await readFenced(run, rewritten, { version: this.#version, hasWriteGate: this.hasWriteGate })
          : await this.#onLeader({ ...run, given }, rewritten, keeps))
      if (done === undefined) throw new DbClusterError('INTERNAL', 'rqlited left out all results')
      this.#version = done.version
      return done.outcomes
    }
    try {
      return { outcomes: await deterministically(run, given, { transaction: true, repeatable: true }, attempt), sent }
    } catch (thrown) {
      const error = toDbClusterError(thrown)
      const { statementIndex: index } = error
      if (index === undefined || !isStatementRefusal(error)) throw error
      throw index < earlier ? this.#differs(run, error) : atIndex(error, index - earlier)
    }
  }

  /** @param run has the statements as they were given */
  async #onLeader(run: Run, rewritten: readonly GivenStatement[], keeps: boolean): Promise<FencedOutcome | undefined> {
    const known = this.#journal.writes.length
    const rehearsed = { isMigration: false, known }
    if (needsCheck(run.given, rehearsed)) await this.#components.rehearsals.check(run, rehearsed)
    const earlier = rewritten.slice(0, known)
    const exact = await withExactRows(rewritten.slice(known), (statement) => readForNode(run, statement), earlier)
    return runFenced([...plainly(earlier), ...exact], this.#version, onLeader(run, keeps))
  }

  /** Reads need a copy with all acknowledged writes. Writes do not: the commit checks the version. */
  async #tryOnCopy(run: Run, rewritten: readonly GivenStatement[]): Promise<FencedOutcome | undefined> {
    // The rows of RETURNING come from rqlited, which will also commit them.
    if (this.#copy === 'none' || rewritten.slice(this.#journal.writes.length).some(({ plan }) => plan.returning))
      return undefined
    const onlyReads = rewritten.every(({ plan }) => isRead(plan))
    this.#copy ??= await this.#takeCopy(run, onlyReads)
    const tried = this.#copy && (await runFenced(plainly(rewritten), this.#version, onCopy(this.#copy)))
    if (tried !== undefined) return tried
    this.#dropCopy()
    this.#copy = 'none'
    return undefined
  }

  /** Copies the database as it is now; undefined where that is not worth it, or fails: then rqlited gets the statements. */
  async #takeCopy({ name, foreignKeys, deadline, reader, sessions }: Run, proven: boolean): Promise<Trial | undefined> {
    this.#leaveCopyPlace = this.#components.distrusted.has(name) ? undefined : this.#components.takeCopyPlace()
    if (this.#leaveCopyPlace === undefined) return undefined
    let trial: Trial | undefined
    const copy = async ({ path }: DatabaseFile): Promise<Trial | undefined> => {
      trial = await reader.copy(path, foreignKeys)
      return trial
    }
    return sessions[proven ? 'readProven' : 'readOwn'](name, deadline, copy).catch(() => void trial?.drop())
  }

  /** rqlited and the copy do not agree on a statement: their versions of SQLite differ. */
  #differs(run: Run, cause: DbClusterError): DbClusterError {
    this.#components.distrusted.add(run.name)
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
  readonly outcomes: readonly UnitOutcome[]
  readonly sent: readonly GivenStatement[]
}

const errorsOf = (outcomes: readonly UnitOutcome[]): readonly DbClusterError[] =>
  outcomes.flatMap((outcome) => ('error' in outcome ? [outcome.error] : []))

/**
 * Divides statements into parts that travel together: each SAVEPOINT and the like is one by itself. If they are to be committed, the last
 * part can do that.
 */
const partsOf = (statements: readonly Statement[], commits: boolean): readonly (readonly Statement[])[] => {
  const parts: Statement[][] = [[]]
  for (const statement of statements) {
    if (transactionControl(statement.sql) === undefined) parts.at(-1)?.push(statement)
    else parts.push([statement], [])
  }
  const last = parts.length - 1
  return parts.filter(({ length }, at) => length > 0 || (commits && at === last))
}

/** SQLite keeps the rows before the one that failed; here they would be undone. @throws DbClusterError `SQL_FORBIDDEN` */
const refusePartialFailure = (sql: string): void => {
  if (!/^(?:insert|update)\s+or\s+fail\b/i.test(sql)) return
  throw new DbClusterError('SQL_FORBIDDEN', 'OR FAIL is not allowed in a transaction that stays open', {
    hint: 'use OR ABORT, which undoes the whole statement, or OR IGNORE, which passes over the row',
  })
}

import {
  DbClusterError,
  isStatementRefusal,
  type Statement,
  toDbClusterError,
  type WriteResult,
} from '@dbcluster/protocol'
import {
  type Dialect,
  isRead,
  type KnownSchema,
  TemporaryTables,
  type TransactionControl,
  transactionControl,
} from '@dbcluster/sql'
import { type CheckedStatement, planStatements } from '../check-statements.js'
import { changed } from '../entries/data-version.js'
import { limitTogether, withCeiling } from '../entries/size-limit.js'
import { type Execution, withoutForeignKeys } from '../execution.js'
import { atIndex, atStatement } from '../failures.js'
import type { QueryGates } from '../gates.js'
import type { LocalDatabase } from '../local-database.js'
import { knownSchema } from '../lookups/known-schema.js'
import { mayExpectNoKeys } from '../lookups/lost-pragmas.js'
import { readForWrite } from '../lookups/read-for-write.js'
import type { OwnTime } from '../own-time.js'
import { refuseLastCounts } from '../reads/read-statement.js'
import { READ_VERSION } from '../reads/schema.js'
import { checkResultSize, firstFailure } from '../results.js'
import { type Attempt, forCaller, rewriteAfter } from '../rewrite/attempts.js'
import { ATTEMPTS_MAX, isGuess } from '../rewrite/guesses.js'
import { withLossCheck } from '../rewrite/rewrite-state.js'
import { Rewriter } from '../rewrite/rewriter.js'
import { findKeyAction } from '../trials/key-actions.js'
import { runProgram } from '../writes/run-program.js'
import type { WriteLock } from '../writes/write-queue.js'
import { commitFailure } from './commit-failure.js'
import { ViewTrust } from './fallback/view-trust.js'
import { runWithoutView } from './fallback/without-view.js'
import { fixedMoment } from './fixed-moment.js'
import { Journal } from './journal.js'
import { partsOf, refusePartialFailure } from './parts.js'
import { notFound } from './transaction-state.js'
import { TransactionView } from './transaction-view.js'
import { UnchangedData } from './unchanged-data.js'

/** The native client hides the error of a commit. So the first writes are checked for actions of foreign keys as they come, although each check repeats the earlier ones. */
const CHECKED_EARLY = 100

/** The results of statements, up to the first failure. */
export interface Progress {
  readonly results: readonly WriteResult[]
  readonly failure?: DbClusterError
  /** Whether the failure has ended the transaction. */
  readonly isOver?: boolean
}

/** What the open transactions of a node share. */
export interface OpenTransactionComponents {
  readonly gates: Pick<QueryGates, 'enterAsleep' | 'wantedMs'>
  /** The SQL dialect for rewriting reads that run on a private view. A view may use a different SQLite version than rqlited. */
  readonly viewDialect: Dialect
  /** Reserves memory from the app's quota, and returns a function that frees it. @throws DbClusterError `OVERLOADED` */
  readonly hold: (bytes: number) => () => void
}

interface OpenAttempt extends Attempt {
  /** Whether a failure in this attempt has ended the transaction. */
  readonly isOver: boolean
}

/**
 * A transaction that stays open between requests. Its statements run once, on a private view of the leader's replica. Only the commit
 * applies the writes in rqlited, so a client that disappears leaves nothing behind.
 */
export class OpenTransaction {
  readonly database: LocalDatabase
  readonly clusterId: string
  readonly #viewDialect: Dialect
  readonly #suspendsForeignKeys: boolean
  /** Whether its caller has sent `PRAGMA foreign_keys=OFF` on another connection. */
  #mayExpectNoKeys = false
  readonly #journal: Journal
  readonly #view: TransactionView
  readonly #trust: ViewTrust
  /** Call this when the transaction ends. Until then, the transaction counts as a running request and keeps the database awake. */
  readonly #leave: () => void
  #lock: WriteLock | undefined
  /** Detects changes by other writers. Undefined before the transaction's first statement. */
  #unchanged: UnchangedData | undefined
  #hasEnded = false
  /** How long SQLite has worked on each statement of the current request. The map preserves these timers when `#runTogether` replans statements. */
  #ownTimes = new WeakMap<Statement, OwnTime | undefined>()

  /** Begins a transaction. If `foreignKeys` is false, the transaction does not enforce foreign keys. */
  constructor(components: OpenTransactionComponents, execution: Execution, foreignKeys: boolean) {
    const { database, clusterId, limits } = execution
    this.database = database
    this.clusterId = clusterId
    this.#viewDialect = components.viewDialect
    this.#suspendsForeignKeys = execution.foreignKeys && !foreignKeys
    this.#journal = new Journal({ statementsMax: limits.statementsMax, hold: components.hold })
    this.#view = new TransactionView(this.#journal)
    this.#trust = new ViewTrust(execution)
    this.#leave = components.gates.enterAsleep(database.name, 'interact')
  }

  /** Whether the transaction blocks other writers. */
  get hasWriteLock(): boolean {
    return this.#lock !== undefined
  }

  /** Blocks other writers until the transaction ends. @throws DbClusterError `SQLITE_BUSY`, `SQLITE_BUSY_SNAPSHOT`, `TIMEOUT`, `CANCELLED` */
  async takeWriteLock(execution: Execution): Promise<void> {
    if (this.hasWriteLock) return
    this.#lock = await this.database.queue.takeLock('transaction', execution.deadline)
    if (this.#hasEnded) this.end()
    if (this.#view.version === undefined) return
    const { rows } = await readForWrite(execution, { sql: READ_VERSION, params: [] })
    const version = Number(rows[0]?.[0])
    if (version !== this.#view.version && (await this.#unchanged?.holds(execution)) !== true) throw changed()
    this.#view.version = version
  }

  /** Releases the journal, the view, the write lock and the gate. Idempotent. */
  end(): void {
    this.#hasEnded = true
    this.#journal.close()
    this.#view.close()
    this.#lock?.end()
    this.#lock = undefined
    this.#leave()
  }

  /**
   * Runs statements up to the first failure. If `commits` is true and all statements succeed, commits the transaction.
   * @throws DbClusterError `SQLITE_BUSY`, `SQLITE_BUSY_SNAPSHOT`, or the error of a failed request to the replica. Each ends the transaction
   */
  async run(given: Execution, statements: readonly Statement[], commits: boolean): Promise<Progress> {
    const execution = this.#suspendsForeignKeys ? withoutForeignKeys(given) : given
    const results: WriteResult[] = []
    const timed = statements.filter(({ sql }) => transactionControl(sql) === undefined)
    this.#ownTimes = new WeakMap(timed.map((one, at) => [one, given.timed[at]?.ownTime]))
    try {
      for (const part of partsOf(statements)) {
        const progress = await this.#runPart(execution, part)
        results.push(...progress.results)
        const { failure } = progress
        if (failure !== undefined) return { ...progress, results, failure: atIndex(failure, results.length) }
      }
      if (commits) await this.#commit(execution)
      return { results }
    } catch (thrown) {
      // Keep the transaction open if the commit is refused, as for a deferred foreign key violation. The client can fix the rows and retry.
      return { results, failure: atIndex(refusalOf(thrown), results.length) }
    }
  }

  async #commit(execution: Execution): Promise<void> {
    const [{ writes }, { version }, lock] = [this.#journal, this.#view, this.#lock]
    if (writes.length === 0) {
      // There is nothing to commit, but the transaction's reads relied on a lease, which a faulty clock can keep valid for too long.
      // To rule out stale reads, confirm through Raft that this replica is still the leader.
      if (this.#unchanged !== undefined) await this.database.leaseForWrite('strong', execution.deadline)
      return
    }
    if (lock === undefined) throw notFound('rolledBack')
    if (version === undefined) throw new DbClusterError('INTERNAL', 'the writes did not run before their commit')
    const action = this.#mayExpectNoKeys ? await findKeyAction(execution, writes, { from: CHECKED_EARLY }) : undefined
    if (action !== undefined) throw action.error
    const drops = new TemporaryTables(execution.planner, writes).drops()
    const statements = [...withLossCheck(writes, this.#journal.totals.state), ...drops]
    const program = { statements, atomicity: 'transaction', foreignKeys: !this.#suspendsForeignKeys, version } as const
    const failure = firstFailure(await runProgram(execution, program, lock))
    if (failure !== undefined) throw commitFailure(execution, failure.error)
  }

  async #runPart(execution: Execution, statements: readonly Statement[]): Promise<Progress> {
    try {
      const control = transactionControl(statements[0]?.sql ?? '')
      return await (control === undefined
        ? this.#runTogether(execution, statements)
        : this.#control(execution, control))
    } catch (thrown) {
      const failure = refusalOf(thrown)
      const before = statements.slice(0, Math.min(failure.statementIndex ?? 0, statements.length - 1))
      return { failure, ...(before.length === 0 ? { results: [] } : await this.#runPart(execution, before)) }
    }
  }

  /** Runs statements and adds their writes to the journal. @throws DbClusterError with `statementIndex` if a statement is rejected up front */
  async #runTogether(execution: Execution, statements: readonly Statement[]): Promise<Progress> {
    const temporaries = new TemporaryTables(execution.planner, this.#journal.writes)
    const nowMs = execution.database.time.nowMs()
    const added = planStatements(temporaries, statements).map((one, at) =>
      Object.assign({ moment: fixedMoment(nowMs) }, one, { ownTime: this.#ownTimes.get(statements[at] as Statement) }),
    )
    await this.#prepareFor(execution, added)
    if (this.hasWriteLock && !this.#suspendsForeignKeys)
      this.#mayExpectNoKeys ||= mayExpectNoKeys(execution, await knownSchema(execution))
    const { state, kinds } = this.#journal.totals
    const limited = limitTogether([...kinds, ...added], execution.sizeLimit, kinds.length).slice(kinds.length)
    const schema = (): Promise<KnownSchema> => this.#schema(execution)
    const earlier = { state, schema, readDialect: this.#viewDialect, mayMend: !this.#mayExpectNoKeys }
    const rewriter = new Rewriter(execution, limited, { atomicity: 'transaction', earlier })
    let last = await this.#attempt(execution, rewriter, await rewriter.rewrite())
    for (let attempt = 1; ; attempt += 1) {
      const better = await rewriteAfter(rewriter, last, attempt)
      if (better === undefined) break
      last = await this.#attempt(execution, rewriter, better)
    }
    const outcomes = forCaller(rewriter, last.outcomes)
    const results = outcomes.flatMap((outcome) => ('error' in outcome ? [] : [outcome.result]))
    checkResultSize(results, { limits: execution.limits, isApplied: false })
    const { length } = this.#journal.writes
    if (this.#mayExpectNoKeys && length < CHECKED_EARLY) {
      const sent = [...this.#journal.writes, ...last.sent.slice(0, results.length)]
      const action = await findKeyAction(execution, sent, { from: length })
      if (action !== undefined) throw atIndex(action.error, action.at - length)
    }
    const writes = results.flatMap(({ rowsAffected }, at) => {
      const one = withCeiling(last.sent[at] as CheckedStatement, undefined)
      return isRead(one.plan) ? [] : [{ changed: one.plan.kind === 'write' ? rowsAffected : undefined, ...one }]
    })
    this.#journal.add(writes, await rewriter.stateAfter(results.length))
    this.#view.accept()
    const failure = firstFailure(outcomes)?.error
    if (failure !== undefined) this.#journal.fail(last.sent[results.length] as CheckedStatement)
    return failure === undefined ? { results } : { results, failure, isOver: last.isOver }
  }

  /** Checks statements before they run. Takes the write lock before the first write, and opens the private view before the first statement. */
  async #prepareFor(execution: Execution, statements: readonly CheckedStatement[]): Promise<void> {
    const writes = statements.filter(({ plan }) => !isRead(plan))
    const refuse = writes.length + this.#journal.writes.length === 0 ? refuseLastCounts : refusePartialFailure
    for (const [index, { plan }] of statements.entries()) atStatement(index, () => refuse(plan.sql))
    this.#journal.check(writes)
    if (writes.length > 0) await this.takeWriteLock(execution)
    if (this.#unchanged !== undefined) return
    const checkpoint = this.hasWriteLock ? undefined : execution.reader.views.pendingCheckpoint(this.database.path)
    if (checkpoint !== undefined) await execution.deadline.wait(checkpoint)
    this.#unchanged = new UnchangedData(this.database)
    await this.#view.open(execution)
    this.#unchanged.onLease()
  }

  /** Runs the statements on the private view, where a timeout can stop them. Falls back to `#attemptWithoutView` if the results are unreliable. */
  async #attempt(execution: Execution, rewriter: Rewriter, sent: readonly CheckedStatement[]): Promise<OpenAttempt> {
    const view = this.#view
    const viewed = await view.run(execution, sent)
    if (viewed !== undefined && (await this.#trust.accepts(rewriter, sent, viewed)))
      return { sent, outcomes: viewed.outcomes, isOver: !viewed.isInTransaction }
    const attempt = await this.#attemptWithoutView(execution, rewriter)
    if (firstFailure([...(viewed?.outcomes ?? []), ...attempt.outcomes]) !== undefined) view.reset()
    return attempt
  }

  /** Runs the statements without the private view. Retries if the rewriter generated too few random values for a read. */
  async #attemptWithoutView(execution: Execution, rewriter: Rewriter): Promise<OpenAttempt> {
    const [view, { writes: earlier }, { hasWriteLock }] = [this.#view, this.#journal, this]
    for (let attempts = 1; ; attempts += 1) {
      const statements = await rewriter.rewrite({ withoutView: true })
      const ran = await runWithoutView(execution, { earlier, statements, version: view.version, hasWriteLock })
      view.version = ran.version
      const failure = firstFailure(ran.outcomes)
      const hasLearned =
        failure !== undefined && isGuessingRead(statements[failure.at]) && rewriter.learn(failure.at, failure.error)
      if (!hasLearned || attempts === ATTEMPTS_MAX) return { sent: statements, ...ran }
    }
  }

  async #schema(execution: Execution): Promise<KnownSchema> {
    return (this.hasWriteLock ? undefined : await this.#view.schema(execution)) ?? knownSchema(execution)
  }

  async #control(execution: Execution, control: TransactionControl): Promise<Progress> {
    if (!('name' in control)) throw new DbClusterError('SQL_ERROR', `cannot ${control.kind} within this request`)
    const [{ kind, name }, journal] = [control, this.#journal]
    const depth = kind === 'savepoint' ? journal.savepoints.length : journal.depthOf(name)
    await this.#view.control(execution, kind, depth)
    if (kind === 'savepoint') journal.savepoint(name)
    // Keep `PRAGMA defer_foreign_keys` in the journal after a rollback to a savepoint, because SQLite does not undo connection settings.
    else journal.add(journal.leave(depth, kind).filter(defersForeignKeys), journal.totals.state)
    this.#view.accept()
    return { results: [{ rowsAffected: 0, lastInsertId: 0 }] }
  }
}

const isGuessingRead = (one?: CheckedStatement): boolean => one !== undefined && isRead(one.plan) && isGuess(one)

const defersForeignKeys = ({ plan }: CheckedStatement): boolean =>
  plan.verb === 'PRAGMA' && /defer_foreign_keys/i.test(plan.sql)

/** Returns `thrown` if that error affects only one statement, so that the transaction can stay open. @throws DbClusterError for any other error */
const refusalOf = (thrown: unknown): DbClusterError => {
  const error = toDbClusterError(thrown)
  if (!isStatementRefusal(error)) throw error
  return error
}

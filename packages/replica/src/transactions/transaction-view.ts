import type { PrivateView, ViewResult, ViewStep } from '@dbcluster/reader'
import { explainDialect, isRead, type KnownSchema } from '@dbcluster/sql'
import type { CheckedStatement } from '../check-statements.js'
import { readsLastCounts } from '../entries/write-units.js'
import type { Execution } from '../execution.js'
import { DEFINITIONS, schemaOfRows } from '../reads/definitions.js'
import { OWN_LIMITS } from '../reads/read.js'
import { firstFailure, type StatementOutcome } from '../results.js'
import { openView } from '../trials/open-view.js'
import { runOnView } from '../trials/run-on-view.js'
import { BEGIN, outcomeOnView, stepOf } from '../trials/view-steps.js'
import type { Journal } from './journal.js'

/** The results of statements that ran on a private view. */
export interface Viewed extends Pick<ViewResult, 'isEstimate' | 'isInTransaction'> {
  readonly outcomes: readonly StatementOutcome[]
}

const CONTROLS = { savepoint: 'SAVEPOINT', release: 'RELEASE', rollbackTo: 'ROLLBACK TO' } as const

/** The database as an open transaction sees it, with uncommitted writes. If no private view is available, `run` and `schema` return undefined. */
export class TransactionView {
  /** The version of the data that the transaction saw at its first statement. Undefined before that statement. */
  version: number | undefined
  readonly #journal: Journal
  #view: PrivateView | undefined
  #isClosed = false
  /** Whether the view contains writes that are not yet in the journal. The journal lists the writes that the transaction will commit. */
  #isAhead = false
  /** True if `changes()` or `last_insert_rowid()` on the view may still report an undone write. The real commit will not run that write. */
  #hasUndone = false

  constructor(journal: Journal) {
    this.#journal = journal
  }

  /** Opens the private view. @throws DbClusterError as {@link openView} does */
  async open(execution: Execution): Promise<void> {
    this.#view = await openView(execution, () => this.#replaySteps())
    if (this.#isClosed) this.close()
  }

  /** Runs rewritten statements, up to the first failure. Their writes are discarded unless the caller then calls {@link accept}. */
  async run(execution: Execution, statements: readonly CheckedStatement[]): Promise<Viewed | undefined> {
    if (this.#hasUndone && statements.some(readsLastCounts)) this.reset()
    const result = await this.#run(execution, { steps: statements.map((one) => stepOf(one, true)), timed: statements })
    if (result === undefined) return undefined
    const outcomes = result.outcomes.map((outcome, at) => {
      const statement = statements[at] as CheckedStatement
      if (!isRead(statement.plan)) {
        this.#isAhead ||= !('failure' in outcome)
        this.#hasUndone = 'failure' in outcome || (this.#hasUndone && statement.setsRowid !== true)
      }
      return outcomeOnView(statement, outcome)
    })
    const failure = firstFailure(outcomes)
    const refuses = ({ plan, refusal }: CheckedStatement, at: number): boolean =>
      refusal !== undefined ||
      (isRead(plan) && at === failure?.at && explainDialect(failure.error).code === 'SQL_FORBIDDEN')
    return {
      outcomes,
      isEstimate: result.isEstimate || statements.some(refuses),
      isInTransaction: result.isInTransaction,
    }
  }

  /** Keeps the view's latest writes, which the next statement would otherwise discard. First add them to the journal, the list of writes to commit. */
  accept(): void {
    this.#isAhead = false
  }

  /** Runs a savepoint command on the view. Afterwards, update the journal and call `accept`. @param depth the savepoint's index in the stack */
  async control(execution: Execution, kind: keyof typeof CONTROLS, depth: number): Promise<void> {
    await this.#run(execution, { steps: [controlStep(kind, depth)] })
    this.#isAhead = true
    this.#hasUndone ||= kind === 'rollbackTo'
  }

  /** The schema that the private view shows. The database's schema may have changed since the view was opened. */
  async schema(execution: Execution): Promise<KnownSchema | undefined> {
    const [found] = (await this.#run(execution, { steps: [{ sql: DEFINITIONS }], limits: OWN_LIMITS }))?.outcomes ?? []
    return found === undefined || 'failure' in found ? undefined : schemaOfRows(found.rows)
  }

  /** Discards the view's state. The view is rebuilt from the journal before the next statement runs. */
  reset(): void {
    this.#view?.reset()
    this.#isAhead = false
    this.#hasUndone = false
  }

  close(): void {
    this.#isClosed = true
    this.#view?.close()
  }

  async #run(
    execution: Execution,
    task: Omit<Parameters<typeof runOnView>[2], 'stopsAtFailure'>,
  ): Promise<ViewResult | undefined> {
    if (this.#isAhead) this.reset()
    const result = this.#view && (await runOnView(execution, this.#view, { stopsAtFailure: true, ...task }))
    this.version ??= result?.applicationId
    return result
  }

  #replaySteps(): readonly ViewStep[] {
    const steps = this.#journal.writes.map((write) => stepOf(write, true))
    for (const [depth, { writes }] of [...this.#journal.savepoints.entries()].reverse())
      steps.splice(writes, 0, controlStep('savepoint', depth))
    return [BEGIN, ...steps]
  }
}

const controlStep = (kind: keyof typeof CONTROLS, depth: number): ViewStep => ({ sql: `${CONTROLS[kind]} s${depth}` })

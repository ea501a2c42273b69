import { mapInSlices, pause, Slices } from '@dbcluster/base'
import { DbClusterError } from '@dbcluster/protocol'
import { checkInTransaction, firstStatement, type SqlPlanner, splitStatements } from '@dbcluster/sql'
import { AnswerBudget } from './answer-budget.js'
import type { StreamState } from './baton.js'
import { BudgetedExecutor } from './budgeted-executor.js'
import { checkStepCount } from './check-request.js'
import { Connection } from './connection.js'
import { describe } from './describe.js'
import { type Executor, hasFailed } from './executor.js'
import type { StepOutcome } from './progress.js'
import { writeBatch, writeResult } from './results.js'
import { runSteps } from './run-steps.js'
import { nameAsWritten, remember, statementIn } from './session.js'
import { type Step, stepOf } from './steps.js'
import { StoredTexts } from './texts.js'
import type { WireBatch, WireRequest, WireStatement } from './wire.js'

/** What a stream works with. */
export interface StreamComponents {
  readonly executor: Executor
  readonly planner: SqlPlanner
}

/** The answer to a request, beside its type. */
type Response = Readonly<Record<string, unknown>>

/** What libSQL clients call a stream: a connection to one database, on which requests run in order. */
export class SqlStream {
  readonly #planner: SqlPlanner
  readonly #executor: BudgetedExecutor
  readonly #connection: Connection
  readonly #texts: StoredTexts

  /** @param state of the stream at the end of an earlier request */
  constructor({ executor, planner }: StreamComponents, state: StreamState = {}) {
    this.#planner = planner
    this.#executor = new BudgetedExecutor(executor)
    this.#connection = new Connection(this.#executor, state)
    this.#texts = new StoredTexts(state.stored)
  }

  /**
   * Answers a request.
   * @param budget for its rows, which other requests may share
   * @throws DbClusterError why its statement failed, or why it could not be run
   */
  async answer(request: WireRequest, budget = new AnswerBudget()): Promise<Response> {
    this.#executor.use(budget)
    const resolved = this.#texts.resolve(request)
    if (resolved.type === 'execute') return { type: 'execute', result: await this.#execute(resolved.stmt) }
    return { type: request.type, ...(await this.#perform(resolved)) }
  }

  /** Runs a batch. @throws DbClusterError as {@link answer} does */
  run(batch: WireBatch, budget = new AnswerBudget()): Promise<readonly StepOutcome[]> {
    this.#executor.use(budget)
    return this.#run(batch)
  }

  /** The rows of the last request count for its budget until the returned function is called. */
  takeCharges(): () => void {
    return this.#executor.takeCharges()
  }

  /** What a later request needs to go on. */
  async suspend(): Promise<StreamState> {
    return { stored: this.#texts.all, ...(await this.#connection.suspend()) }
  }

  /** Rolls back what is open. */
  async close(): Promise<void> {
    this.#texts.clear()
    Object.assign(this.#connection.session, { foreignKeys: true, isReported: false, past: undefined })
    await this.#connection.rollback()
  }

  #stepOf(sql: string, statement: WireStatement, condition?: Step['condition']): Step | Promise<Step> {
    const make = (): Step => stepOf(this.#planner, sql, statement, condition)
    return this.#planner.planAhead?.(sql, pause)?.then(make) ?? make()
  }

  async #run(batch: WireBatch): Promise<readonly StepOutcome[]> {
    const { steps } = this.#texts.resolveBatch(batch)
    return runSteps(
      this.#connection,
      await mapInSlices(steps, ({ stmt, condition }) => this.#stepOf(stmt.sql ?? '', stmt, condition)),
    )
  }

  async #perform(request: Exclude<WireRequest, { type: 'execute' }>): Promise<Response | undefined> {
    switch (request.type) {
      case 'batch': {
        const { batch } = request
        return { result: writeBatch(await this.#run(batch), (step) => batch.steps[step]?.stmt.want_rows !== false) }
      }
      case 'sequence':
        await this.#sequence(request.sql ?? '')
        return undefined
      case 'describe':
        return { result: await this.#describe(request.sql ?? '') }
      case 'store_sql':
        this.#texts.store(request.sql_id, request.sql)
        return undefined
      case 'close_sql':
        this.#texts.delete(request.sql_id)
        return undefined
      case 'get_autocommit':
        return { is_autocommit: this.#connection.askAutocommit() }
      case 'close':
        await this.close()
        return undefined
    }
  }

  async #execute(statement: WireStatement): Promise<unknown> {
    const step = await this.#stepOf(statement.sql ?? '', statement)
    const { autocommit, session } = this.#connection
    // Most requests are one plain statement outside a transaction. It needs none of the planning of a batch.
    const isPlain = step.kind === 'statement' && autocommit && session.foreignKeys && !step.refusalOutside
    const [given] = await (isPlain
      ? this.#executor.each([statementIn(session, step)])
      : runSteps(this.#connection, [step]))
    if (given === undefined) throw new DbClusterError('INTERNAL', 'the statement was skipped')
    const outcome = isPlain ? remember(session, step, given) : given
    if (hasFailed(outcome)) throw outcome.error
    return writeResult(outcome, statement.want_rows !== false)
  }

  /** The clients for Rust and Python describe each statement before they run it, also BEGIN and its kin. */
  async #describe(sql: string): Promise<Response> {
    const step = await this.#stepOf(sql, {})
    if (step.kind === 'fault') throw step.error
    if (step.kind !== 'statement') return { params: [], cols: [], is_explain: false, is_readonly: true }
    const plan = checkInTransaction(this.#planner, statementIn(this.#connection.session, step).sql)
    const described = await describe(this.#connection, plan)
    const cols = described.cols as readonly { readonly name: string }[]
    return { ...described, cols: cols.map((column) => ({ ...column, name: nameAsWritten(step, column.name) })) }
  }

  /** Runs the statements of a text up to the first failure. */
  async #sequence(text: string): Promise<void> {
    const steps = await mapInSlices(await statementsOf(text), (sql, at) =>
      this.#stepOf(sql, {}, at === 0 ? null : { type: 'ok', step: at - 1 }),
    )
    for (const outcome of await runSteps(this.#connection, steps)) {
      if (outcome !== undefined && hasFailed(outcome)) throw outcome.error
    }
  }
}

/** Splits a text in slices. @throws DbClusterError `REQUEST_TOO_LARGE` */
const statementsOf = async (text: string): Promise<readonly string[]> => {
  const statements: string[] = []
  const slices = new Slices()
  let from = 0
  for (let next = firstStatement(text); next !== undefined; next = firstStatement(text, from)) {
    checkStepCount(statements.push(next.sql))
    from = next.end
    if (slices.isOver) await slices.next()
  }
  for (const { sql } of splitStatements(text.slice(from))) checkStepCount(statements.push(sql))
  return statements
}

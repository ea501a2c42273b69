import { DbClusterError, type ErrorCode } from '@dbcluster/protocol'
import { AnswerBudget } from './answer-budget.js'
import type { Executor, Interacted, Interaction, Outcome, Statement } from './executor.js'

/** The executor of one stream. It charges all rows to a budget as they arrive, and runs nothing while that is used up. */
export class BudgetedExecutor implements Executor {
  readonly #executor: Executor
  #budget = new AnswerBudget()
  #charges: (() => void)[] = []

  constructor(executor: Executor) {
    this.#executor = executor
  }

  /** Charges rows to this budget from now on. */
  use(budget: AnswerBudget): void {
    this.#budget = budget
    this.#charges = []
  }

  each(statements: readonly Statement[]): Promise<readonly Outcome[]> {
    return this.#run(statements, () => this.#executor.each(statements))
  }

  together(statements: readonly Statement[], foreignKeys: boolean): Promise<readonly Outcome[]> {
    return this.#run(statements, () => this.#executor.together(statements, foreignKeys))
  }

  async interact(interaction: Interaction): Promise<Interacted> {
    const { statements, end } = interaction
    if (statements.length === 0) return this.#executor.interact(interaction)
    this.#budget.check()
    const { transaction, outcomes } = await this.#executor.interact(interaction)
    try {
      return { transaction, outcomes: this.#charged(statements, outcomes) }
    } catch (error) {
      // The client hears that its statements failed, so nothing of them may be committed later.
      if (transaction !== undefined) {
        await this.#executor
          .interact({ transaction, immediate: false, statements: [], end: 'rollback' })
          .catch(() => undefined)
      }
      if (end === 'commit') throw dropped(error, 'the transaction may have been committed')
      throw dropped(error, 'the transaction was rolled back', 'OVERLOADED')
    }
  }

  /** @returns how to count out the rows that were charged since {@link use} */
  takeCharges(): () => void {
    const charges = this.#charges
    this.#charges = []
    return () => {
      for (const free of charges.splice(0)) free()
    }
  }

  /** Writes are not throttled: they may wait for a transaction of the same socket, which must be able to go on. */
  #run(statements: readonly Statement[], send: () => Promise<readonly Outcome[]>): Promise<readonly Outcome[]> {
    const run = async (): Promise<readonly Outcome[]> => {
      this.#budget.check()
      return this.#charged(statements, await send())
    }
    return statements.every(({ isRead }) => isRead) ? this.#budget.throttle(run) : run()
  }

  #charged(statements: readonly Statement[], outcomes: readonly Outcome[]): readonly Outcome[] {
    try {
      this.#charges.push(this.#budget.charge(outcomes))
      return outcomes
    } catch (error) {
      throw statements.every(({ isRead }) => isRead) ? error : dropped(error, 'the writes may have been applied')
    }
  }
}

const dropped = (cause: unknown, consequence: string, code: ErrorCode = 'OUTCOME_UNKNOWN'): DbClusterError =>
  new DbClusterError(code, `the rows were dropped, because too many others wait for the client, and ${consequence}`, {
    hint: 'read answers as they arrive, close cursors, and request fewer rows at a time',
    cause,
  })

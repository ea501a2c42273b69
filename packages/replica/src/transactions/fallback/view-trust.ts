import { monotonicMs } from '@dbcluster/base'
import type { SqlValue } from '@dbcluster/protocol'
import { convertsDecimals, hasPhrase, isOlder, isRead, type StatementPlan, VIEW_ENGINE } from '@dbcluster/sql'
import type { CheckedStatement } from '../../check-statements.js'
import type { Execution } from '../../execution.js'
import { knownSchema } from '../../lookups/known-schema.js'
import type { Rewriter } from '../../rewrite/rewriter.js'
import type { Viewed } from '../transaction-view.js'

/** Decides for one transaction whether the results of its view are those that rqlited would give. */
export class ViewTrust {
  /** Whether the view's rows may differ from those of rqlited after the writes. */
  #isLost: boolean
  /** Whether the last digits of floating-point numbers may differ between the view and rqlited. */
  #doubtsDigits = false
  /** Whether a write may have chosen different rows among ties than rqlited would. Another version of SQLite can use another query plan. */
  #doubtsRows = false

  constructor({ database }: Execution) {
    this.#isLost = monotonicMs() < database.distrustsViewsUntilMs
  }

  /** @param sent the rewriter's statements, as the view ran them */
  async accepts(rewriter: Rewriter, sent: readonly CheckedStatement[], viewed: Viewed): Promise<boolean> {
    const { execution } = rewriter
    const { dialect } = execution
    const { hasWrites, schema } = await rewriter.stateAfter(sent.length)
    const writes = sent.filter(({ plan }) => !isRead(plan))
    this.#isLost ||= viewed.isEstimate && writes.length > 0
    this.#doubtsDigits ||=
      writes.length > 0 &&
      isOlder(dialect.engine().version, '3.47.0') &&
      writes.some(({ given }) => given !== undefined && convertsDecimals(given.plan, given.args))
    this.#doubtsRows ||=
      writes.some(({ given, plan }) => hasQuery(given?.plan ?? plan)) &&
      dialect.engine().version !== VIEW_ENGINE.version
    if (viewed.isEstimate || (this.#isLost && hasWrites)) return false
    const plans = writes.map(({ plan }) => plan)
    if (plans.length > 0 && dialect.mayNotCompile(plans, schema ?? (await knownSchema(execution)))) return false
    const showsRows = sent.some(({ plan }) => plan.returning || isRead(plan))
    if (!(this.#doubtsRows && showsRows) && !(this.#doubtsDigits && showsFraction(viewed))) return true
    // Only the view can answer a read with a function that rqlited lacks.
    return rewriter.rewrite('withoutView').then(
      () => false,
      () => true,
    )
  }
}

/** Whether a write takes its rows or values from a query. Definitions of views and triggers run none. */
const hasQuery = ({ kind, verb, sql }: StatementPlan): boolean =>
  (kind === 'write' || verb === 'CREATE TABLE') &&
  (hasPhrase(sql, 'SELECT') || hasPhrase(sql, 'LIMIT') || (verb === 'UPDATE' && hasPhrase(sql, 'FROM')))

const showsFraction = ({ outcomes }: Viewed): boolean =>
  outcomes.some((outcome) => 'result' in outcome && outcome.result.rows?.some((row) => row.some(isFraction)))

const isFraction = (value: SqlValue): boolean =>
  typeof value === 'number' ? !Number.isSafeInteger(value) : typeof value === 'string' && /(?<!:\d)\d\.\d/.test(value)

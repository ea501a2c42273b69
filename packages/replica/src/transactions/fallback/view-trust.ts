import { monotonicMs } from '@dbcluster/base'
import type { SqlValue } from '@dbcluster/protocol'
import { convertsDecimals, isRead, VIEW_ENGINE } from '@dbcluster/sql'
import type { CheckedStatement } from '../../check-statements.js'
import type { Execution } from '../../execution.js'
import { hasOtherDecimals, hasQuery } from '../../executor/other-sqlite.js'
import { knownSchema } from '../../lookups/known-schema.js'
import type { Rewriter } from '../../rewrite/rewriter.js'
import type { Viewed } from '../transaction-view.js'

/** Decides for one transaction whether its private view gives the same results as rqlited would. */
export class ViewTrust {
  /** True if the private view may compute writes differently from rqlited. The view is then trusted only until the transaction's first write. */
  #isLost: boolean
  /** Whether the last digits of floating-point numbers may differ between the view and rqlited. */
  #doubtsDigits = false
  /** True if the private view and rqlited may choose different rows for a write. Their SQLite versions may order tied rows differently. */
  #doubtsRows = false

  constructor({ database }: Execution) {
    this.#isLost = monotonicMs() < database.distrustsViewsUntilMs
  }

  /** Whether the private view's results can be trusted and returned to the client. @param sent the rewritten statements that the view ran */
  async accepts(rewriter: Rewriter, sent: readonly CheckedStatement[], viewed: Viewed): Promise<boolean> {
    const { execution } = rewriter
    const { dialect } = execution
    const { hasWrites, schema } = await rewriter.stateAfter(sent.length)
    const writes = sent.filter(({ plan }) => !isRead(plan))
    this.#isLost ||= viewed.isEstimate && writes.length > 0
    this.#doubtsDigits ||=
      writes.length > 0 &&
      hasOtherDecimals(dialect.engine().version) &&
      writes.some(({ given }) => given !== undefined && convertsDecimals(given.plan, given.args))
    this.#doubtsRows ||=
      writes.some(({ given, plan }) => hasQuery(given?.plan ?? plan)) &&
      dialect.engine().version !== VIEW_ENGINE.version
    if (viewed.isEstimate || (this.#isLost && hasWrites)) return false
    const plans = writes.map(({ plan }) => plan)
    if (plans.length > 0 && dialect.mayNotCompile(plans, schema ?? (await knownSchema(execution)))) return false
    const showsRows = sent.some(({ plan }) => plan.returning || isRead(plan))
    if (!(this.#doubtsRows && showsRows) && !(this.#doubtsDigits && showsFraction(viewed))) return true
    // The view's results may differ from rqlited's, so prefer rqlited. Accept them only if the rewrite for rqlited fails, say for a missing function.
    return rewriter.rewrite({ withoutView: true }).then(
      () => false,
      () => true,
    )
  }
}

const showsFraction = ({ outcomes }: Viewed): boolean =>
  outcomes.some((outcome) => 'result' in outcome && outcome.result.rows?.some((row) => row.some(isFraction)))

const isFraction = (value: SqlValue): boolean =>
  typeof value === 'number' ? !Number.isSafeInteger(value) : typeof value === 'string' && /(?<!:\d)\d\.\d/.test(value)

import type { BoundPlan } from './bind.js'
import type { KnownSchema } from './determinism/known-schema.js'
import { mayComputeRowid } from './determinism/last-rowid.js'
import { type DeterministicStatement, mayBeVolatile } from './determinism/make-deterministic.js'
import { preparedStatement } from './determinism/prepared-statement.js'
import type { DeterminismContext } from './determinism/write-policy.js'
import type { Dialect } from './dialect/dialect.js'
import { mayDiffer } from './dialect/quick-tests.js'
import { asciiLower } from './identifier.js'
import { significantTokens } from './lexer.js'
import type { StatementPlan } from './plan.js'

/** With fewer tokens, the costliest rewrite takes about 100 ms. */
const LONG_FROM_TOKENS = 5_000

/** Whether {@link rewriteForRqlited} may take too long for an event loop. A bulk insert that needs no change does not. */
export const isLongRewrite = (plan: StatementPlan, schema: KnownSchema): boolean =>
  plan.sql.length > LONG_FROM_TOKENS &&
  (plan.kind === 'ddl' ||
    /conflict|limit|vector/i.test(plan.sql) ||
    Boolean(plan.isInsert && schema.get(asciiLower(plan.target ?? ''))?.defaults.length) ||
    mayComputeRowid(plan, schema) ||
    mayBeVolatile(plan) ||
    mayDiffer(plan)) &&
  significantTokens(plan.sql, LONG_FROM_TOKENS).length >= LONG_FROM_TOKENS

/** What a statement is rewritten with. A read that rqlited does not log has no `moment`: it keeps its times and random values. */
export interface RewriteContext {
  readonly schema: KnownSchema
  readonly moment?: Omit<DeterminismContext, 'schema'> | undefined
}

/** A statement in the form that rqlited needs. @throws DbClusterError as `Dialect.rewrite` and {@link preparedStatement} do */
export const rewriteForRqlited = (
  statement: BoundPlan,
  dialect: Dialect,
  { schema, moment }: RewriteContext,
): DeterministicStatement => {
  if (moment !== undefined)
    return dialect.rewriteAndFix(statement, schema, (bound) => preparedStatement(bound, { schema, ...moment }))
  const { plan, args } = dialect.rewrite(statement, schema)
  return { plan, args, randomBytes: 0 }
}

import { DbClusterError, fromErrorBody, splitInternalName } from '@dbcluster/protocol'
import type { BoundPlan, Dialect } from '@dbcluster/sql'
import { isLongRewrite, type RewriteContext, rememberClause, rewriteForRqlited } from '@dbcluster/sql'
import type { Execution } from '../execution.js'
import { isReadFailure } from '../reads/read.js'

const SEED_BYTES = 32

/**
 * Gives one statement the form that rqlited needs. A reader process does that for a long one, which would hold the event loop for seconds.
 * @throws DbClusterError as {@link rewriteForRqlited} does; `SQL_TOO_LARGE` beyond the memory of that process; `OVERLOADED` if it cannot run
 */
export const rewriteStatement = async (
  { reader, database, deadline }: Execution,
  { plan, args }: BoundPlan,
  { dialect, ...context }: RewriteContext & { readonly dialect: Dialect },
): Promise<ReturnType<typeof rewriteForRqlited>> => {
  const { schema, moment } = context
  if (!isLongRewrite(plan, schema)) return rewriteForRqlited({ plan, args }, dialect, context)
  const { app: tenant } = splitInternalName(database.name)
  const job = {
    file: { path: database.name, run: '', tenant, isReadOnce: true, isImmutable: true },
    rewrite: { plan, args },
    engine: dialect.engine(),
    tables: new Map(schema),
    definitions: schema.definitions,
    ...(moment && { moment: withSeed(moment) }),
  }
  const outcome = await reader.rewrite(job, deadline).catch((error: unknown) => {
    throw isReadFailure(error) ? notRewritten(error.reason === 'killed', error.message) : error
  })
  if ('error' in outcome) throw fromErrorBody(outcome.error)
  if (outcome.clause !== undefined) rememberClause(outcome.statement.plan, outcome.clause)
  return outcome.statement
}

const withSeed = ({ randomBytes, ...rest }: NonNullable<RewriteContext['moment']>) => ({
  seed: randomBytes(SEED_BYTES),
  ...rest,
})

const notRewritten = (isTooLarge: boolean, why: string): DbClusterError =>
  isTooLarge
    ? new DbClusterError('SQL_TOO_LARGE', `the statement needs too much memory to be prepared for rqlited: ${why}`, {
        hint: 'split it into several statements of one transaction',
      })
    : new DbClusterError('OVERLOADED', `the node cannot prepare the statement at the moment: ${why}`, {
        hint: 'send it again',
      })

import { DbClusterError, LIMITS, type SqlArgs } from '@dbcluster/protocol'
import { typedArguments, valuesByOffset } from '../bind.js'
import { isFromQuery } from '../definition.js'
import { asciiLower } from '../identifier.js'
import { significantTokens } from '../lexer.js'
import { numberParameters, withNames } from '../parameters.js'
import { planStatement, type StatementPlan } from '../plan.js'
import { applyEdits } from '../syntax/edits.js'
import { parse } from '../syntax/parse.js'
import { namedByText } from '../syntax/queries.js'
import { mayHaveLimit, withoutLimit } from '../write-limit.js'
import { completeInsert } from './complete-insert.js'
import { withStoredTargets } from './conflict-targets.js'
import { defineDeterministically } from './define.js'
import type { KnownSchema } from './known-schema.js'
import { guardRowids, mayComputeRowid, mentionsLastRowid, refuseLastRowid } from './last-rowid.js'
import { withRandomRows } from './random-per-row.js'
import { rewrite } from './rewrite.js'
import { MAY_BE_RANDOM } from './volatile-names.js'
import { VolatileParameters } from './volatile-parameters.js'
import { type ConnectionPast, type DeterminismContext, writePolicy } from './write-policy.js'

/**
 * A statement that gives the same on every replica, and whenever the log is replayed: times and random values are
 * literals, omitted defaults that differ by time or call are written in, and definitions are stored so that no replica
 * evaluates such a default by itself. The same plan when nothing had to change. Takes the same arguments as the original.
 * @throws DbClusterError `NONDETERMINISTIC_SQL` for what no single value stands for; `SQL_TOO_LARGE` when it outgrew the
 * bounds; `INVALID_VALUE` as `bind` does
 */
export const makeDeterministic = (
  plan: StatementPlan,
  args: SqlArgs | undefined,
  context: DeterminismContext,
): StatementPlan => {
  const made = rewritten({ plan, args }, context, 'literals').plan
  return made.parameters.names.size < plan.parameters.names.size ? withNames(made, plan) : made
}

/** A statement with its arguments. */
interface Statement {
  readonly plan: StatementPlan
  readonly args: SqlArgs | undefined
}

/** A statement as replicas may run it. */
export interface DeterministicStatement extends Statement {
  /** The size of the random values for its rows, which are further arguments. It fails if it has more rows than values. */
  readonly randomBytes: number
}

/**
 * As {@link makeDeterministic}, but random values for rows are arguments, which rqlited handles much faster than literals.
 * @throws DbClusterError as {@link makeDeterministic} does
 */
export const deterministicStatement = (
  plan: StatementPlan,
  args: SqlArgs | undefined,
  context: DeterminismContext,
): DeterministicStatement => rewritten({ plan, args }, context, 'rows')

/**
 * @param way which values become arguments: none, the random ones for rows, or all. With `slots` in the result, the caller must append
 * their values to the given arguments
 */
export const rewritten = (
  { plan, args }: Statement,
  context: DeterminismContext,
  way: 'literals' | 'rows' | 'slots',
): DeterministicStatement & { readonly slots?: VolatileParameters } => {
  if (plan.explain || plan.kind === 'pragma-read') return { plan, args, randomBytes: 0 }
  const unlimited = withoutLimit(plan, context.schema)
  if (unlimited !== undefined) {
    const byNumber = typedArguments(plan, args) as SqlArgs
    return rewritten({ plan: planStatement(unlimited, context.limits), args: byNumber }, context, way)
  }
  if (plan.kind === 'write' && mentionsLastRowid(plan, args)) checkLastRowid(plan, args, context)
  const { plan: completed, usesArguments } = withOmittedDefaults({ plan, args }, context)
  const isVolatile = mayBeVolatile(completed)
  const draws = isVolatile && context.keepsRandom !== true && MAY_BE_RANDOM.test(completed.sql) && hasRows(completed)
  const drawn = draws ? withRandomRows({ plan: completed, args }, context, way === 'literals') : undefined
  const ready =
    drawn === undefined ? { plan: completed, args } : { plan: withText(completed, drawn.sql), args: drawn.args }
  const slots = way === 'slots' && drawn === undefined ? new VolatileParameters(completed.sql) : undefined
  if (slots !== undefined) slots.isReusable = !usesArguments
  const settled = isVolatile ? withoutVolatile(ready, context, slots) : completed.sql
  const guarded = mayComputeRowid(plan, context.schema)
    ? guardRowids({ tree: parse(settled), schema: context.schema })
    : settled
  const sql = plan.isInsert ? withStoredTargets(guarded, plan, context.schema) : guarded
  const added = ready.plan.parameters.count - completed.parameters.count + (slots?.fills.length ?? 0)
  return {
    plan: sql === plan.sql ? plan : checkedAgain(plan, { sql, count: plan.parameters.count + added }, context),
    args: ready.args,
    randomBytes: drawn?.bytes ?? 0,
    ...(slots && { slots }),
  }
}

/** Whether a statement runs a query now, as `CREATE TABLE … AS` does too. Other definitions are stored. */
const hasRows = ({ kind, verb, sql }: StatementPlan): boolean =>
  kind !== 'ddl' || (verb === 'CREATE TABLE' && isFromQuery(parse(sql)))

const withoutVolatile = (
  { plan, args }: Statement,
  context: DeterminismContext,
  slots?: VolatileParameters,
): string => {
  const tree = parse(plan.sql)
  if (plan.kind === 'ddl' && !isFromQuery(tree)) return defineDeterministically(tree, context)
  const sql = rewrite(tree, writePolicy(tree, { plan, args }, context, slots), tree.root, namedByText(tree))
  return slots?.number(sql, plan.parameters.count) ?? sql
}

/** Whether a statement cannot be made deterministic without the database's tables. */
export const needsKnownSchema = (plan: StatementPlan, args: SqlArgs | undefined): boolean =>
  plan.isInsert ||
  plan.kind === 'ddl' ||
  MAY_BE_RANDOM.test(plan.sql) ||
  mayHaveLimit(plan) ||
  (plan.verb === 'UPDATE' && (plan.computed.length > 0 || mentionsLastRowid(plan, args)))

const checkLastRowid = (plan: StatementPlan, args: SqlArgs | undefined, { schema }: DeterminismContext): void => {
  const tree = parse(plan.sql)
  const byStart = valuesByOffset(plan, args)
  refuseLastRowid(tree, schema, (token) => byStart.get(tree.tokens[token]?.start ?? -1) ?? null)
}

/** What a statement adds to the past of those behind it in the same transaction. */
export const pastAfter = (past: ConnectionPast, plan: StatementPlan, schema: KnownSchema): ConnectionPast => {
  if (plan.kind !== 'write') return past
  return { changes: true, lastInsertRowid: past.lastInsertRowid || surelyInserts(plan, schema) }
}

/** Whether a statement sets last_insert_rowid() or fails. */
export const surelyInserts = ({ insertsEachRow, target }: StatementPlan, schema: KnownSchema): boolean =>
  insertsEachRow && schema.get(asciiLower(target ?? ''))?.surelyInserts === true

/** A cheap look at the text: whether any of the names this is about could be in it. */
export const mayBeVolatile = ({ kind, sql }: StatementPlan): boolean =>
  VOLATILE.test(sql) || MAY_BE_RANDOM.test(sql) || (kind === 'ddl' && /trigger|default/i.test(sql))

/** Many columns have date or time in their names, so a parenthesis or a comment must follow these words. */
const VOLATILE =
  /current_(?:date|time)|(?:(?<!up)date|time|timediff|changes)["`\]]?\s*[(/-]|julianday|unixepoch|last_insert|sqlite_|pragma_|fts5_source/i

const withOmittedDefaults = (
  { plan, args }: Statement,
  { schema }: DeterminismContext,
): { readonly plan: StatementPlan; readonly usesArguments: boolean } => {
  const defaults = plan.isInsert ? schema.get(asciiLower(plan.target ?? ''))?.defaults : undefined
  if (!defaults?.length) return { plan, usesArguments: false }
  const tree = parse(plan.sql)
  let given: ReturnType<typeof valuesByOffset> | undefined
  const hasValue = (token: number): boolean => {
    given ??= valuesByOffset(plan, args)
    return (given.get(tree.tokens[token]?.start ?? -1) ?? null) !== null
  }
  const edits = completeInsert({ tree, schema, hasValue })
  return {
    plan: edits.length === 0 ? plan : withText(plan, applyEdits(plan.sql, edits)),
    usesArguments: given !== undefined,
  }
}

/** For what is rewritten next only; the result is checked as a whole. */
const withText = (plan: StatementPlan, sql: string): StatementPlan => {
  const parameters = numberParameters(sql, significantTokens(sql), LIMITS.parameters)
  return { ...plan, sql, parameters }
}

/** The new text goes through every check again: a stored default is a text of the tenant's too. */
const checkedAgain = (
  before: StatementPlan,
  { sql, count }: { readonly sql: string; readonly count: number },
  { limits }: DeterminismContext,
): StatementPlan => {
  const plan = planStatement(sql, { isStored: true, ...limits })
  const isSame = plan.verb === before.verb && plan.target === before.target && plan.parameters.count === count
  if (isSame) return plan
  throw new DbClusterError(
    'NONDETERMINISTIC_SQL',
    'the node cannot insert the value of a default into this statement',
    {
      hint: 'name every column in the INSERT and give it a value',
    },
  )
}

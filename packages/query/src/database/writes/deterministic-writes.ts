import { randomBytes } from 'node:crypto'
import { LIMITS } from '@dbcluster/protocol'
import {
  afterDefinition,
  checkReferences,
  isRead,
  type KnownSchema,
  makeDeterministic,
  markerIn,
  NO_PAST,
  needsKnownSchema,
  pastAfter,
  RANDOM_ROWS_MAX,
  surelyInserts,
} from '@dbcluster/sql'
import type { CheckedStatement } from '../check-statements.js'
import type { Execution } from '../execution.js'
import { atStatement, explainMarker, readFailure } from '../failures.js'
import type { StatementOutcome } from '../results.js'
import { isForOtherSchema } from './did-not-compile.js'
import { knownSchema } from './known-schema.js'

const NOTHING_KNOWN: KnownSchema = new Map()

/** What a statement may grow to when values are written into it: an `INSERT` of many rows gets one for each. */
const REWRITTEN_LIMITS = { sqlMaxBytes: 4 * LIMITS.sqlBytes }

/** Rows of an `INSERT … SELECT` that have random values ready at first: few, since these travel with the statement. */
const RANDOM_ROWS = 100

/** How statements are sent. */
export interface WriteOptions {
  readonly transaction: boolean
  /** Whether all of them may be sent again in another form: they are a transaction, or there is only one. */
  readonly repeatable: boolean
}

/**
 * Sends statements in a form that has the same effect on every replica and at every replay. If a statement fails because the
 * schema has changed since its rewrite, it is rewritten and sent once more.
 * @throws DbClusterError `NONDETERMINISTIC_SQL` and others, with `statementIndex`
 */
export const deterministically = async (
  execution: Execution,
  statements: readonly CheckedStatement[],
  options: WriteOptions,
  send: (statements: readonly CheckedStatement[]) => Promise<readonly StatementOutcome[]>,
): Promise<readonly StatementOutcome[]> => {
  const first = await rewritten(execution, statements, options, options.repeatable ? RANDOM_ROWS : RANDOM_ROWS_MAX)
  const outcomes = await send(first)
  if (!options.repeatable || !outcomes.some(isStale)) return outcomes.map(explained)
  const second = await rewritten(execution, statements, options, RANDOM_ROWS_MAX)
  if (second.every(({ plan }, index) => plan.sql === first[index]?.plan.sql)) return outcomes.map(explained)
  return (await send(second)).map(explained)
}

const rewritten = async (
  execution: Execution,
  statements: readonly CheckedStatement[],
  { transaction }: WriteOptions,
  randomRows: number,
): Promise<readonly CheckedStatement[]> => {
  // Nothing enters a replica's state by reads alone.
  if (statements.every(({ plan }) => isRead(plan))) return statements
  let schema = await schemaFor(execution, statements)
  let past = NO_PAST
  return statements.map((statement, index) =>
    atStatement(index, () => {
      // Outside of a transaction nothing depends on whether a read fails.
      if (isRead(statement.plan) && !transaction) return statement
      const moment = statement.moment?.() ?? { nowMs: Date.now(), randomBytes }
      const context = { schema, past, limits: REWRITTEN_LIMITS, randomRows, ...moment }
      const plan = makeDeterministic(statement.plan, statement.args, context)
      if (transaction) past = pastAfter(past, plan, schema)
      const setsRowid = surelyInserts(plan, schema)
      const check = execution.foreignKeys ? checkReferences(plan, schema) : undefined
      schema = afterDefinition(schema, plan)
      return Object.assign({}, statement, { plan, setsRowid, check })
    }),
  )
}

const schemaFor = async (execution: Execution, statements: readonly CheckedStatement[]): Promise<KnownSchema> => {
  if (!statements.some(({ plan, args }) => needsKnownSchema(plan, args))) return NOTHING_KNOWN
  try {
    return await knownSchema(execution)
  } catch (error) {
    throw readFailure(error, execution.deadline)
  }
}

const isStale = (outcome: StatementOutcome): boolean =>
  isForOtherSchema(outcome) ||
  ('error' in outcome && ['default', 'rows'].includes(markerIn(outcome.error.message) ?? ''))

const explained = (outcome: StatementOutcome): StatementOutcome =>
  'error' in outcome ? { error: explainMarker(outcome.error) } : outcome

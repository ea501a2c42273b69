import { type DataOperation, DbClusterError, type WriteResult } from '@dbcluster/protocol'
import { returnsOwnRows } from '@dbcluster/sql'
import { afterFailedDefinition, withExactRows } from '../entries/exact-rows.js'
import { limitEach, limitTogether } from '../entries/size-limit.js'
import { type PlannedStatement, writeUnits } from '../entries/write-units.js'
import type { Execution } from '../execution.js'
import { knownSchema } from '../lookups/known-schema.js'
import { resultColumns } from '../lookups/result-columns.js'
import { type Description, needsColumns } from '../reads/describe.js'
import { batchResult, firstFailure, onlyResult, type StatementOutcome, transactionResult } from '../results.js'
import { isForOtherSchema } from '../rewrite/did-not-compile.js'
import { Rewriter, type WriteOptions } from '../rewrite/rewriter.js'
import { needsTrial } from '../trials/needs-trial.js'
import { tryWrites } from '../trials/try-writes.js'
import { deterministically, shown } from './deterministic-writes.js'
import { schemaToKeep, withExactCodes } from './exact-codes.js'
import { checkWithoutForeignKeys, runWithoutForeignKeys } from './without-foreign-keys.js'

/** An operation that sends its writes in one request. */
type WriteOperation = Exclude<DataOperation, { op: 'export' | 'interact' | 'schema' }>

const SINGLE: WriteOptions = { transaction: false, repeatable: true }
const BATCH: WriteOptions = { transaction: false, repeatable: false }
const TRANSACTION: WriteOptions = { transaction: true, repeatable: true }

/**
 * Resolves when an operation is known to end, and may go to {@link runWrites}.
 * @returns the result of a transaction that has failed in its trial. Its later statements were not tried, so it must not be sent
 * @throws DbClusterError `TIMEOUT` and the other errors of a trial; the failure of a transaction
 */
export const checkWrites = async (given: Execution, operation: WriteOperation): Promise<unknown> => {
  const isTransaction = operation.op === 'transaction'
  const isMigration = isTransaction && operation.foreignKeys === false
  if (isMigration) checkWithoutForeignKeys(given.statements)
  const execution = isMigration ? { ...given, foreignKeys: false } : given
  if (!(await needsTrial(execution))) return undefined
  const { database, deadline, limits, statements } = execution
  const options = isTransaction ? TRANSACTION : operation.op === 'batch' ? BATCH : SINGLE
  const tried = await tryWrites(execution, rewriterOf(execution, options), isTransaction)
  const [only] = operation.op === 'execute' ? (tried ?? []) : []
  // A migration may add the missing column while this write waits for it. The write would then run without a trial.
  if (only !== undefined && isForOtherSchema(only)) return onlyResult([only], { limits, isApplied: false })
  if (!isTransaction || tried === undefined || firstFailure(tried) === undefined) return undefined
  // The failure rests on the data, like a read.
  await database.leaseForWrite('strong', deadline)
  const outcomes = tried.map((outcome, at) => shown(execution, outcome, statements[at]))
  return transactionResult(
    ofCaller(outcomes, operation),
    { limits, isApplied: false },
    operation.reportsFailure === true,
  )
}

/** Runs an operation with writes, as one entry of the Raft log. @throws DbClusterError what SQLite and rqlited answer */
export const runWrites = async (execution: Execution, operation: WriteOperation): Promise<unknown> => {
  const check = { limits: execution.limits, isApplied: true }
  switch (operation.op) {
    case 'batch':
      return batchResult(await write(execution, BATCH), check)
    case 'transaction': {
      const outcomes = await (operation.foreignKeys === false ? migrate(execution) : write(execution, TRANSACTION))
      return transactionResult(ofCaller(outcomes, operation), check, operation.reportsFailure === true)
    }
    case 'dropTable':
      return dropTable(execution, operation.table)
    default:
      return onlyResult(await write(execution, SINGLE), check)
  }
}

/** Leaves out the drops of temporary tables behind the caller's statements. If one fails, that counts for the caller's last statement. */
const ofCaller = (outcomes: readonly StatementOutcome[], operation: WriteOperation): readonly StatementOutcome[] => {
  const count = 'statements' in operation ? operation.statements.length : outcomes.length
  const failure = firstFailure(outcomes.slice(count))
  return failure === undefined ? outcomes.slice(0, count) : [...outcomes.slice(0, count - 1), { error: failure.error }]
}

/** Rewrites the statements so that all replicas do the same and rows come back exactly, and sends them. */
const write = async (execution: Execution, options: WriteOptions): Promise<readonly StatementOutcome[]> => {
  const before = options === BATCH ? await schemaToKeep(execution) : undefined
  const outcomes = await withStableColumns(execution, () =>
    deterministically(rewriterOf(execution, options), async (statements) => {
      const descriptions = statements.some(needsColumns) ? await resultColumns(execution, statements) : []
      const planned = withExactRows(statements, descriptions)
      const [only] = planned
      if (options === SINGLE && only !== undefined && fitsGroup(execution, descriptions[0]))
        return [await execution.database.group.write(only, execution.deadline, execution.caller)]
      const sent = await send(execution, planned, options)
      return options === BATCH
        ? afterFailedDefinition(sent, { statements, descriptions }, () => knownSchema(execution))
        : sent
    }),
  )
  return outcomes.some((outcome) => 'error' in outcome)
    ? withExactCodes(execution, outcomes, before ?? options.transaction)
    : outcomes
}

const rewriterOf = (execution: Execution, options: WriteOptions): Rewriter => {
  const limit = options.transaction ? limitTogether : limitEach
  return new Rewriter(execution, limit(execution.statements, execution.sizeLimit), options)
}

/** Keeps other requests of this node from changing the columns of a statement between their lookup and its commit. */
const withStableColumns = <T>({ statements, database, deadline }: Execution, run: () => Promise<T>): Promise<T> => {
  const changesColumns = statements.some(
    ({ plan }) => plan.kind === 'ddl' && /^(?:ALTER|DROP (?:TABLE|VIEW))/.test(plan.verb),
  )
  if (!changesColumns && !statements.some(needsColumns)) return run()
  return database.schema.lock
    .acquire(changesColumns ? 'exclusive' : 'shared', deadline)
    .then((unlock) => run().finally(unlock))
}

const send = async (
  { database, deadline, caller }: Execution,
  planned: readonly PlannedStatement[],
  options: WriteOptions,
): Promise<readonly StatementOutcome[]> => {
  const transaction = options.transaction || planned[0]?.key !== undefined
  const { statements, collect, sentBy, ...layout } = writeUnits(planned, transaction, { proves: database.proves })
  const writes = sentBy(caller)
  return collect(await database.commit(statements, { deadline, transaction, writes, ...layout }))
}

/** A group is a transaction, which VACUUM cannot be in. And a result that is too large would fail the whole group. */
const fitsGroup = ({ statements: [written] }: Execution, description: Description | undefined): boolean => {
  if (written === undefined) return false
  if (description === undefined) return written.plan.verb !== 'VACUUM'
  return 'mayBeLarge' in description && description.mayBeLarge === false && returnsOwnRows(written.plan)
}

const migrate = async (execution: Execution): Promise<readonly StatementOutcome[]> => {
  const outcomes = await withStableColumns(execution, () =>
    deterministically(rewriterOf(execution, TRANSACTION), (statements) => runWithoutForeignKeys(execution, statements)),
  )
  return withExactCodes(execution, outcomes, true)
}

const dropTable = async (execution: Execution, table: string): Promise<WriteResult> => {
  const outcomes = await write(execution, SINGLE)
  if (!outcomes.some(isNoTable)) return onlyResult(outcomes, { limits: execution.limits, isApplied: true })
  throw new DbClusterError('TABLE_NOT_FOUND', `there is no table ${JSON.stringify(table)} to drop`, {
    hint: 'GET /v1/database/schema lists the tables',
  })
}

const isSqlError = (outcome: StatementOutcome): boolean => 'error' in outcome && outcome.error.code === 'SQL_ERROR'

const isNoTable = (outcome: StatementOutcome): boolean =>
  'error' in outcome && isSqlError(outcome) && outcome.error.message.startsWith('no such table')

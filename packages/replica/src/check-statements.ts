import {
  checkArgumentCount,
  checkStatementCount,
  type DataOperation,
  DbClusterError,
  isKeyed,
  LIMITS,
  type SqlArgs,
  type SqlArgument,
  type Statement,
} from '@dbcluster/protocol'
import {
  argumentValues,
  checkInTransaction,
  type DeterminismContext,
  dropTableStatement,
  isRead,
  isSyntaxError,
  type KnownSchema,
  planCreateTable,
  requireRead,
  type SqlPlanner,
  type StatementPlan,
  type TemporaryChange,
  TemporaryTables,
  type TransactionPlan,
  transactionControl,
} from '@dbcluster/sql'
import type { QueryLimits } from './components.js'
import type { WriteKey } from './entries/key-table.js'
import { atStatement } from './failures.js'
import type { Timed } from './own-time.js'
import type { RetryHints } from './rewrite/retry-hints.js'

/** A statement that {@link checkStatements} has accepted. */
export interface CheckedStatement extends Timed {
  readonly plan: StatementPlan
  readonly args?: SqlArgs | undefined
  /** Whether this read is an assertion. An assertion returns no rows, and fails the transaction unless its first selected value is true. */
  readonly assert?: boolean
  /** Whether the result must include the column types. */
  readonly types?: boolean
  /** The temporary table or index that the statement creates or drops. `plan` treats it as an ordinary table or index. */
  readonly temporary?: TemporaryChange | undefined
  /** Whether the statement always sets last_insert_rowid() when it succeeds. @default false */
  readonly setsRowid?: boolean
  /** Whether a trigger of the statement may see the last_insert_rowid() from before the statement. @default false */
  readonly showsRowid?: boolean
  /** A guard query that runs first, in the same transaction. The guard fails if the statement must not run. */
  readonly check?: string | undefined
  /** Statements that run first, in the same entry of the log. They fill the pool of random values, or count the rows that a DROP TABLE may change. */
  readonly before?: readonly string[] | undefined
  /** Whether `before` fills the pool. The statement fails if its triggers need more values. */
  readonly fillsPool?: boolean
  /** Statements that run after this one, in the same transaction, to recreate triggers or indexes. */
  readonly after?: readonly string[] | undefined
  /** A substitute for ALTER COLUMN, which SQLite lacks. The node runs this SQL on an empty copy of the schema to predict result columns. */
  readonly onCopy?: readonly string[] | undefined
  /** The size limit of the database. The transaction fails if the database is larger after this statement. */
  readonly ceilingBytes?: number | undefined
  /** The SQL of a read as the caller wrote it. The result's column names and types come from this SQL. @default the text of the plan */
  readonly writtenSql?: string
  /** The write as the caller sent it, before the node rewrote it. The history shows this form. @default this statement */
  readonly given?: Pick<CheckedStatement, 'plan' | 'args'>
  /** The schema under which the node has rewritten this write. */
  readonly schema?: KnownSchema
  /** The error that is reported instead of running this statement. The other statements of the batch or trial still run. */
  readonly refusal?: DbClusterError
  /** How many random bytes the node generated in advance for the statement's rows. The statement fails if it needs more. */
  readonly drawnBytes?: number
  /** True if the node rewrote later statements of the batch on the assumption that this statement succeeds. */
  readonly isReliedOn?: boolean
  /** True if this DDL statement failed in a trial run of its batch. */
  readonly willFail?: boolean
  /** How many rows the statement changed when it first ran in its open transaction. */
  readonly changed?: number | undefined
  /** The idempotency key of the request that contains the statement. */
  readonly key?: WriteKey | undefined
  /** Supplies the same time, random bytes and retry hints to every rewrite of this statement. @default the current time and new random bytes */
  readonly moment?: () => Pick<DeterminismContext, 'nowMs' | 'randomBytes'> & { readonly hints?: RetryHints }
}

/** The checked statements of an operation, and whether the operation can change data. */
export interface CheckedOperation {
  readonly statements: readonly CheckedStatement[]
  /** Whether all statements are reads. */
  readonly onlyReads: boolean
  /** Whether the operation is safe to repeat: it contains only reads, and does not commit an open transaction. */
  readonly readOnly: boolean
}

type Checks = { readonly planner: SqlPlanner; readonly limits: QueryLimits }

/**
 * Checks all statements of an operation and their arguments before anything runs. An invalid request therefore creates no database,
 * and leaves no batch half done.
 * @throws DbClusterError the errors of `planStatement` and `bind`, with `statementIndex` if there are several statements;
 * `REQUEST_TOO_LARGE` if there are too many statements or arguments
 */
export const checkStatements = (checks: Checks, operation: DataOperation): CheckedOperation => {
  const statements = statementsOf(checks, operation)
  const onlyReads = statements.every(({ plan }) => isRead(plan))
  const commits = operation.op === 'interact' && operation.end === 'commit'
  return { statements, onlyReads, readOnly: onlyReads && !commits }
}

const statementsOf = ({ planner, limits }: Checks, operation: DataOperation): readonly CheckedStatement[] => {
  switch (operation.op) {
    case 'query': {
      const statement = operation.statement as Statement
      requireRead(planner.plan(statement.sql))
      return [planned(alone(planner), statement)]
    }
    case 'execute': {
      const statement = planned(alone(planner), operation.statement as Statement)
      if (statement.plan.verb === 'VACUUM' && isKeyed(operation)) throw keyedVacuum()
      return [statement]
    }
    case 'batch':
      checkCounts(operation.statements as readonly Statement[], limits)
      return (operation.statements as readonly Statement[]).map((one, index) => plannedInBatch(planner, one, index))
    case 'transaction': {
      checkCounts(operation.statements as readonly Statement[], limits)
      const temporaries = new TemporaryTables(planner)
      return [...planStatements(temporaries, operation.statements as readonly Statement[]), ...temporaries.drops()]
    }
    case 'interact': {
      checkCounts(operation.statements as readonly Statement[], limits)
      const statements = operation.statements as readonly Statement[]
      // These plans are provisional. The open transaction plans the statements again, because only the transaction knows its temporary tables.
      const unsure: Planning = { plan: (sql) => ({ plan: checkInTransaction(planner, sql) }) }
      return statements.flatMap((statement, index) =>
        transactionControl(statement.sql) === undefined ? [plannedAt(unsure, statement, index)] : [],
      )
    }
    case 'createTable':
      return [{ plan: planCreateTable(planner, operation.schema), ownTime: { ms: 0 } }]
    case 'dropTable':
      return [{ plan: planner.plan(dropTableStatement(operation.table)), ownTime: { ms: 0 } }]
    case 'schema':
      return []
    case 'export':
      checkExport(operation)
      return []
  }
}

const checkCounts = (statements: readonly Statement[], { statementsMax }: QueryLimits): void => {
  checkStatementCount(statements.length, statementsMax)
  let count = 0
  for (const { args = [] } of statements) count += (Array.isArray(args) ? args : Object.keys(args)).length
  if (count <= LIMITS.argumentsPerRequest) return
  throw new DbClusterError(
    'REQUEST_TOO_LARGE',
    `${count} arguments in one request are more than the limit of ${LIMITS.argumentsPerRequest}`,
    { hint: 'send fewer statements at once, or send many rows as one JSON text and read it with json_each(?)' },
  )
}

const keyedVacuum = (): DbClusterError =>
  new DbClusterError('SQL_FORBIDDEN', 'VACUUM cannot have an idempotency key, because it cannot be in a transaction', {
    hint: 'leave the key out: repeating VACUUM does no harm',
  })

const checkExport = ({ format, table }: Extract<DataOperation, { readonly op: 'export' }>): void => {
  if ((format === 'csv') === (table !== undefined)) return
  throw new DbClusterError(
    'INVALID_REQUEST',
    format === 'csv' ? 'an export as CSV needs the name of a table' : `an export as ${format} has all tables`,
    { hint: format === 'csv' ? 'set table' : 'leave table out, or set the format to csv' },
  )
}

interface Planning {
  plan(sql: string): TransactionPlan
}

/** Returns a planner for statements that run outside a transaction. */
const alone = (planner: SqlPlanner): Planning => ({ plan: (sql) => ({ plan: planner.plan(sql) }) })

/** Plans the statements of a batch or transaction. @throws DbClusterError with the `statementIndex` of the first invalid statement */
export const planStatements = (planner: Planning, statements: readonly Statement[]): readonly CheckedStatement[] =>
  statements.map((statement, index) => plannedAt(planner, statement, index))

/** Plans one statement of a batch. On a syntax error, returns a placeholder that carries the error, so that the rest of the batch still runs. */
const plannedInBatch = (planner: SqlPlanner, statement: Statement, index: number): CheckedStatement => {
  try {
    return plannedAt(alone(planner), statement, index)
  } catch (error) {
    if (!isSyntaxError(error)) throw error
    return { plan: planner.plan('SELECT 1'), refusal: error }
  }
}

const plannedAt = (planner: Planning, statement: Statement, index: number): CheckedStatement =>
  atStatement(index, () => {
    const checked = planned(planner, statement)
    if (statement.assert !== true) return checked
    requireRead(checked.plan)
    return { ...checked, assert: true }
  })

const planned = (planner: Planning, { sql, args, types }: Statement): CheckedStatement => {
  const { plan, temporary } = planner.plan(sql)
  if (Array.isArray(args)) checkArgumentCount(args.length, 'args')
  argumentValues(plan, args)
  return {
    plan,
    args: args as SqlArgs | undefined,
    ownTime: { ms: 0 },
    ...(types && { types }),
    ...(temporary && { temporary }),
  }
}

/** The approximate size of the statements' texts and arguments. */
export const bytesOfStatements = (statements: readonly CheckedStatement[]): number =>
  statements.reduce(
    (sum, { plan, args = [], before = [] }) =>
      Object.values(args).reduce(addValue, before.reduce<number>(addValue, sum + plan.sql.length)),
    0,
  )

const addValue = (sum: number, value: SqlArgument): number =>
  sum + (typeof value === 'string' || value instanceof Uint8Array ? value.length : 8)

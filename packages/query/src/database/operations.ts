import {
  type Consistency,
  type DataOperation,
  DbClusterError,
  isDataOperation,
  type JsonRows,
  type Operation,
  type OperationResults,
  type RowsResult,
  valuesOf,
  type WriteResult,
} from '@dbcluster/protocol'
import { isRead } from '@dbcluster/sql'
import type { CheckedStatement } from './check-statements.js'
import type { Execution } from './execution.js'
import { asWritten } from './reads/as-written.js'
import { readFile, readForNode } from './reads/read.js'
import { readStatement } from './reads/read-statement.js'
import { readTogether } from './reads/read-together.js'
import { readSchema } from './reads/schema.js'
import { batchResult, onlyResult, runAlone, runBatch, runTransaction, transactionResult } from './writes/run-writes.js'
import type { StatementOutcome } from './writes/write-units.js'

/** An operation that consists of SQL statements. */
export type SqlOperation = Exclude<DataOperation, { readonly op: 'export' | 'interact' }>

/** Whether an operation consists of SQL statements. */
export const isSqlOperation = (operation: Operation): operation is SqlOperation =>
  isDataOperation(operation) && operation.op !== 'export' && operation.op !== 'interact'

/** Runs an operation on the replica of this node. @throws DbClusterError what SQLite and rqlited answer */
export const runOperation = async (
  execution: Execution,
  operation: SqlOperation,
): Promise<OperationResults[SqlOperation['op']]> => {
  const [statement] = execution.given as readonly [CheckedStatement]
  switch (operation.op) {
    case 'query': {
      const rows = await read(execution, statement, operation.consistency ?? 'weak')
      // They stay JSON if the caller asks for that, and come as arrays only: objects would double what travels.
      return operation.json === undefined ? valuesOf(rows) : (rows as RowsResult)
    }
    case 'execute':
      return isRead(statement.plan) ? readAsWrite(execution, statement) : runAlone(execution, statement)
    case 'batch':
      return execution.readOnly ? batchResult(execution, await readAll(execution, false)) : runBatch(execution)
    case 'transaction':
      if (!execution.readOnly) return runTransaction(execution, operation)
      return transactionResult(execution, await readAll(execution, true), operation.reportsFailure === true)
    case 'createTable':
      return runAlone(execution, statement)
    case 'dropTable':
      return runAlone(execution, statement).catch((error: DbClusterError) => {
        throw isNoTable(error) ? noTable(operation.table) : error
      })
    case 'schema':
      return { tables: await readSchema((question) => readForNode(execution, question)) }
  }
}

const isNoTable = ({ code, message }: DbClusterError): boolean =>
  code === 'SQL_ERROR' && message.startsWith('no such table')

const noTable = (table: string): DbClusterError =>
  new DbClusterError('TABLE_NOT_FOUND', `there is no table ${JSON.stringify(table)} to drop`, {
    hint: 'GET /v1/database/schema lists the tables',
  })

/** Rows in the form of a write's result. */
const readAsWrite = async (execution: Execution, statement: CheckedStatement): Promise<WriteResult> => ({
  rowsAffected: 0,
  lastInsertId: 0,
  ...valuesOf(await read(execution, statement, 'weak')),
})

const read = async (
  execution: Execution,
  given: CheckedStatement,
  level: Consistency,
): Promise<JsonRows | RowsResult> => {
  const { plan, args } = given
  const statement = readStatement(plan, args, given)
  const own = execution.viaFollower ? undefined : await readFile(execution, statement, level)
  if (own !== undefined) return asWritten(plan, own)
  // This finds its way to rqlited, where the file here cannot answer.
  const { outcomes } = await readTogether(execution, [given], { level, stopsAtFailure: true })
  const { columns = [], rows = [] } = onlyResult(execution, outcomes)
  return { columns, rows }
}

/** A transaction that only reads is as fresh as one that writes. */
const readAll = async (execution: Execution, isTransaction: boolean): Promise<readonly StatementOutcome[]> => {
  const level = isTransaction ? 'strong' : 'weak'
  return (await readTogether(execution, execution.given, { level, stopsAtFailure: isTransaction })).outcomes
}

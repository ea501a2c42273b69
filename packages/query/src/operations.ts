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
import type { GivenStatement } from './check-statements.js'
import { asWritten } from './reads/as-written.js'
import { readFile, readForNode } from './reads/read-file.js'
import { readStatement } from './reads/read-statement.js'
import { readTogether } from './reads/read-together.js'
import { readSchema } from './reads/schema.js'
import type { Run } from './run.js'
import { batchResult, onlyResult, runAlone, runBatch, runTransaction, transactionResult } from './writes/run-writes.js'
import type { UnitOutcome } from './writes/write-units.js'

/** An operation that consists of SQL statements. */
export type SqlOperation = Exclude<DataOperation, { readonly op: 'export' | 'interact' }>

/** Whether an operation consists of SQL statements. */
export const isSqlOperation = (operation: Operation): operation is SqlOperation =>
  isDataOperation(operation) && operation.op !== 'export' && operation.op !== 'interact'

/** Runs an operation on the replica of this node. @throws DbClusterError what SQLite and rqlited answer */
export const runOperation = async (
  run: Run,
  operation: SqlOperation,
): Promise<OperationResults[SqlOperation['op']]> => {
  const [statement] = run.given as readonly [GivenStatement]
  switch (operation.op) {
    case 'query': {
      const rows = await read(run, statement, operation.consistency ?? 'weak')
      // They stay JSON if the caller asks for that, and come as arrays only: objects would double what travels.
      return operation.json === undefined ? valuesOf(rows) : (rows as RowsResult)
    }
    case 'execute':
      return isRead(statement.plan) ? readAsWrite(run, statement) : runAlone(run, statement)
    case 'batch':
      return run.readOnly ? batchResult(run, await readAll(run, false)) : runBatch(run)
    case 'transaction':
      if (!run.readOnly) return runTransaction(run, operation)
      return transactionResult(run, await readAll(run, true), operation.reportsFailure === true)
    case 'createTable':
      return runAlone(run, statement)
    case 'dropTable':
      return runAlone(run, statement).catch((error: DbClusterError) => {
        throw isNoTable(error) ? noTable(operation.table) : error
      })
    case 'schema':
      return { tables: await readSchema((question) => readForNode(run, question)) }
  }
}

const isNoTable = ({ code, message }: DbClusterError): boolean =>
  code === 'SQL_ERROR' && message.startsWith('no such table')

const noTable = (table: string): DbClusterError =>
  new DbClusterError('TABLE_NOT_FOUND', `there is no table ${JSON.stringify(table)} to drop`, {
    hint: 'GET /v1/database/schema lists the tables',
  })

/** Rows in the form of a write's result. */
const readAsWrite = async (run: Run, statement: GivenStatement): Promise<WriteResult> => ({
  rowsAffected: 0,
  lastInsertId: 0,
  ...valuesOf(await read(run, statement, 'weak')),
})

const read = async (run: Run, given: GivenStatement, level: Consistency): Promise<JsonRows | RowsResult> => {
  const { plan, args } = given
  const statement = readStatement(plan, args, given)
  const own = run.throughFollower ? undefined : await readFile(run, statement, level)
  if (own !== undefined) return asWritten(plan, own)
  // This finds its way to rqlited, where the file here cannot answer.
  const { outcomes } = await readTogether(run, [given], { level, stopsAtFailure: true })
  const { columns = [], rows = [] } = onlyResult(run, outcomes)
  return { columns, rows }
}

/** A transaction that only reads is as fresh as one that writes. */
const readAll = async (run: Run, isTransaction: boolean): Promise<readonly UnitOutcome[]> => {
  const level = isTransaction ? 'strong' : 'weak'
  return (await readTogether(run, run.given, { level, stopsAtFailure: isTransaction })).outcomes
}

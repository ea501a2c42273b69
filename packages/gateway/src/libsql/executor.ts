import type { OperationOf } from '@dbcluster/client'
import type { Executor, Interacted, Interaction, Outcome, Statement } from '@dbcluster/libsql'
import {
  type DbClusterError,
  fromErrorBody,
  type JsonRows,
  type OperationName,
  type OperationResults,
  type RowsResult,
  toDbClusterError,
  valuesOf,
} from '@dbcluster/protocol'
import { type CallComponents, type CallContext, callNodes } from '../call-nodes.js'

/** A caller and the database that its statements run on. */
export interface DatabaseCaller extends CallContext {
  readonly database: string
}

/** Runs the statements of a libSQL client as operations of the nodes. */
export class NodeExecutor implements Executor {
  readonly #components: CallComponents
  readonly #caller: DatabaseCaller

  constructor(components: CallComponents, caller: DatabaseCaller) {
    this.#components = components
    this.#caller = caller
  }

  async each(statements: readonly Statement[]): Promise<readonly Outcome[]> {
    const [only] = statements
    if (only !== undefined && statements.length === 1) return [await this.#runOne(only)]
    const { results } = await this.#call({
      op: 'batch',
      database: this.#caller.database,
      statements: statements.map(toWireStatement),
    })
    return results.map((result) => ('error' in result ? { error: fromErrorBody(result.error) } : result))
  }

  async together(statements: readonly Statement[], foreignKeys: boolean): Promise<readonly Outcome[]> {
    const operation = {
      op: 'transaction',
      database: this.#caller.database,
      statements: statements.map(toWireStatement),
      reportsFailure: true,
      ...(foreignKeys ? {} : { foreignKeys }),
    } as const
    const { results, failure } = await this.#call(operation)
    return failure === undefined ? results : [...results, { error: fromErrorBody(failure) }]
  }

  async interact({ statements, transaction, immediate, foreignKeys, end }: Interaction): Promise<Interacted> {
    const operation = {
      op: 'interact',
      database: this.#caller.database,
      statements: statements.map(toWireStatement),
      ...(transaction === undefined ? { immediate } : { transaction }),
      ...(foreignKeys !== undefined && { foreignKeys }),
      ...(end && { end }),
    } as const
    const { transaction: next, results, failure } = await this.#call(operation)
    const outcomes = failure === undefined ? results : [...results, { error: fromErrorBody(failure) }]
    return { transaction: next, outcomes }
  }

  async #runOne(statement: Statement): Promise<Outcome> {
    const [{ transport }, { credential }] = [this.#components, this.#caller]
    const op = statement.isRead ? 'query' : 'execute'
    const operation = { op, database: this.#caller.database, statement: toWireStatement(statement) } as const
    try {
      const read = op === 'query' ? transport.readNow?.({ ...operation, op }, credential) : undefined
      const { result, meta } = read ?? (await callNodes<typeof op>(this.#components, operation, this.#caller))
      const rows = valuesOf(result as JsonRows | RowsResult)
      return { rowsAffected: 0, lastInsertId: 0, durationMs: meta.durationMs, ...rows }
    } catch (thrown) {
      return { error: asStatementError(thrown) }
    }
  }

  async #call<O extends OperationName>(operation: OperationOf<O> & { readonly op: O }): Promise<OperationResults[O]> {
    // A step of a transaction and the rollback after it continue when the client disconnects. A transaction that is
    // cancelled halfway would block other writers until it expires on its node.
    const caller = operation.op === 'interact' ? { ...this.#caller, onDisconnect: ignoreDisconnect } : this.#caller
    const { result, meta } = await callNodes<O>(this.#components, operation, caller)
    const { results } = result as OperationResults['batch']
    const durationMs = meta.durationMs / results.length
    return { ...result, results: results.map((one) => ({ durationMs, ...one })) }
  }
}

const ignoreDisconnect: CallContext['onDisconnect'] = () => () => undefined

/** Returns an error that the statement caused. @throws DbClusterError any other error */
const asStatementError = (thrown: unknown): DbClusterError => {
  const error = toDbClusterError(thrown)
  if (error.status === 400) return error
  throw error
}

const toWireStatement = ({ sql, args }: Statement): OperationOf<'execute'>['statement'] => ({
  sql,
  args: args as unknown[] | Record<string, unknown>,
  types: true,
})

import type { OperationOf } from '@dbcluster/client'
import type { Executor, Interacted, Interaction, Outcome, Statement } from '@dbcluster/libsql'
import {
  type DbClusterError,
  fromErrorBody,
  type OperationName,
  type OperationResults,
  toDbClusterError,
} from '@dbcluster/protocol'
import { type CallComponents, type Caller, callNodes } from '../call-nodes.js'

/** A caller and the database that its statements run on. */
export interface DatabaseCaller extends Caller {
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
    const [only, ...others] = statements
    if (only !== undefined && others.length === 0) return [await this.#runOne(only)]
    const { results } = await this.#call({ op: 'batch', ...this.#target, statements: statements.map(toWireStatement) })
    return results.map((result) => ('error' in result ? { error: fromErrorBody(result.error) } : result))
  }

  async together(statements: readonly Statement[], foreignKeys: boolean): Promise<readonly Outcome[]> {
    const operation = {
      op: 'transaction',
      ...this.#target,
      statements: statements.map(toWireStatement),
      reportsFailure: true,
      ...(foreignKeys ? {} : { foreignKeys }),
    } as const
    const { results, failure } = await this.#call(operation)
    return failure === undefined ? results : [...results, { error: fromErrorBody(failure) }]
  }

  async interact({ statements, transaction, immediate, end }: Interaction): Promise<Interacted> {
    const operation = {
      op: 'interact',
      ...this.#target,
      statements: statements.map(toWireStatement),
      ...(transaction === undefined ? { immediate } : { transaction }),
      ...(end && { end }),
    } as const
    const { transaction: next, results, failure } = await this.#call(operation)
    const outcomes = failure === undefined ? results : [...results, { error: fromErrorBody(failure) }]
    return { transaction: next, outcomes }
  }

  get #target(): { readonly database: string } {
    return { database: this.#caller.database }
  }

  async #runOne(statement: Statement): Promise<Outcome> {
    try {
      if (!statement.isRead)
        return await this.#call({ op: 'execute', ...this.#target, statement: toWireStatement(statement) })
      const rows = await this.#call({ op: 'query', ...this.#target, statement: toWireStatement(statement) })
      return { rowsAffected: 0, lastInsertId: 0, ...rows }
    } catch (thrown) {
      return { error: asStatementError(thrown) }
    }
  }

  async #call<O extends OperationName>(operation: OperationOf<O> & { readonly op: O }): Promise<OperationResults[O]> {
    // A step of a transaction and the rollback after it continue when the client disconnects. A transaction that is
    // cancelled halfway would block other writers until it expires on its node.
    const ignoreDisconnect = operation.op === 'interact' && { onDisconnect: () => () => undefined }
    return (await callNodes<O>(this.#components, operation, { ...this.#caller, ...ignoreDisconnect })).result
  }
}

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

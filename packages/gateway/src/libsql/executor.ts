import type { OperationOf } from '@dbcluster/client'
import type { Executor, Interacted, Interaction, Outcome, Statement } from '@dbcluster/libsql'
import {
  type DbClusterError,
  fromErrorBody,
  type OperationName,
  type OperationResults,
  toDbClusterError,
} from '@dbcluster/protocol'
import { askNodes, type CallComponents, type Caller } from '../call.js'

/** Whose statements they are, and of which database. */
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
    if (only !== undefined && others.length === 0) return [await this.#one(only)]
    const { results } = await this.#ask({ op: 'batch', ...this.#where, statements: statements.map(sent) })
    return results.map((result) => ('error' in result ? { error: fromErrorBody(result.error) } : result))
  }

  async together(statements: readonly Statement[], foreignKeys: boolean): Promise<readonly Outcome[]> {
    const all = {
      op: 'transaction',
      ...this.#where,
      statements: statements.map(sent),
      reportsFailure: true,
      ...(foreignKeys ? {} : { foreignKeys }),
    } as const
    const { results, failure } = await this.#ask(all)
    return failure === undefined ? results : [...results, { error: fromErrorBody(failure) }]
  }

  async interact({ statements, transaction, immediate, end }: Interaction): Promise<Interacted> {
    const asked = {
      op: 'interact',
      ...this.#where,
      statements: statements.map(sent),
      ...(transaction === undefined ? { immediate } : { transaction }),
      ...(end && { end }),
    } as const
    const { transaction: next, results, failure } = await this.#ask(asked)
    const outcomes = failure === undefined ? results : [...results, { error: fromErrorBody(failure) }]
    return { transaction: next, outcomes }
  }

  get #where(): { readonly database: string } {
    return { database: this.#caller.database }
  }

  async #one(statement: Statement): Promise<Outcome> {
    try {
      if (!statement.isRead) return await this.#ask({ op: 'execute', ...this.#where, statement: sent(statement) })
      const rows = await this.#ask({ op: 'query', ...this.#where, statement: sent(statement) })
      return { rowsAffected: 0, lastInsertId: 0, ...rows }
    } catch (thrown) {
      return { error: asStatementError(thrown) }
    }
  }

  async #ask<O extends OperationName>(operation: OperationOf<O> & { readonly op: O }): Promise<OperationResults[O]> {
    // A step of a transaction goes on when its client goes away, and so does the rollback that follows. Cancelled halfway, the
    // transaction would keep others from writing until its node misses it.
    const stays = operation.op === 'interact' && { onDisconnect: () => () => undefined }
    return (await askNodes<O>(this.#components, operation, { ...this.#caller, ...stays })).result
  }
}

/** @throws DbClusterError an error that is not about statements */
const asStatementError = (thrown: unknown): DbClusterError => {
  const error = toDbClusterError(thrown)
  if (error.status === 400) return error
  throw error
}

const sent = ({ sql, args }: Statement): OperationOf<'execute'>['statement'] => ({
  sql,
  args: args as unknown[] | Record<string, unknown>,
  types: true,
})

import { Deadline } from '@dbcluster/base'
import type { CallerRequest } from '@dbcluster/coordinator'
import {
  type DatabaseRecord,
  type DataOperation,
  DbClusterError,
  LIMITS,
  type OperationResults,
  toDbClusterError,
} from '@dbcluster/protocol'
import { SEAL_STATEMENTS } from '@dbcluster/rqlite'
import { checkStatements } from '../../database/check-statements.js'
import type { RequestContext } from '../../routing/request-context.js'
import type { AdminNode } from '../components.js'
import { seedDatabase } from './seed-database.js'

/** Any request creates a missing database, so another empty one may take the name before the file does. */
const ATTEMPTS_MAX = 3

/** The database that has the name to which a file goes. */
interface Target {
  /** As the app knows it. */
  readonly database: string
  readonly record: DatabaseRecord
}

/** @throws DbClusterError `CONFLICT` if the database has a table or a view */
export const checkEmpty = async (
  node: AdminNode,
  context: RequestContext,
  { database, record }: Target,
): Promise<void> => {
  const result = await runOwn(node, context, { record, operation: { op: 'schema', database } })
  if ((result as OperationResults['schema']).tables.length > 0) throw notEmpty(database)
}

/**
 * Creates a database from a file, if the name is free or its database has no tables. Programs create such an empty database when
 * they open a name, so it may be replaced. A table that was ever committed under the name is never removed.
 * @throws DbClusterError `CONFLICT` if there is a table; the errors of the request `seed`
 */
export const seedIfEmpty = async (
  node: AdminNode,
  context: RequestContext,
  {
    database,
    request,
    signal,
  }: Pick<Target, 'database'> & { readonly request: CallerRequest<'seed'>; readonly signal: AbortSignal },
): Promise<void> => {
  const { coordinator } = node
  const { name } = request
  let sealed = 0
  try {
    for (let attempt = 1; ; attempt += 1) {
      const record = coordinator.database(name)
      if (record !== undefined) {
        await seal(node, context, { database, record })
        sealed = record.decree.generation
        // After the deletion, requests wait for the new database. A later attempt skips it, or it could lose the same race again.
        if (attempt === 1) await deleteSealed(node, name, sealed)
      }
      try {
        await seedDatabase(node, { ...request, replacesUpTo: sealed }, signal)
        return
      } catch (error) {
        if (toDbClusterError(error).code !== 'CONFLICT' || attempt === ATTEMPTS_MAX) throw error
      }
    }
  } catch (error) {
    if (sealed > 0) await makeEmptyAgain(node, name, sealed)
    throw error
  }
}

/** No request can create a table in the database after this. @throws DbClusterError `CONFLICT` if it has one */
const seal = async (node: AdminNode, context: RequestContext, { database, record }: Target): Promise<void> => {
  try {
    await runOwn(node, context, {
      record,
      operation: { op: 'transaction', database, statements: [...SEAL_STATEMENTS] },
    })
  } catch (thrown) {
    const { code, message } = toDbClusterError(thrown)
    if (code === 'ASSERTION_FAILED') throw notEmpty(database)
    if (code !== 'OUTCOME_UNKNOWN') throw thrown
    throw new DbClusterError('DATABASE_UNAVAILABLE', `could not confirm that ${database} is empty: ${message}`, {
      hint: 'the file was not used: send it again',
      cause: thrown,
    })
  }
}

/** A node that has met the seal may have been faster. */
const deleteSealed = async ({ coordinator }: AdminNode, name: string, generation: number): Promise<void> => {
  try {
    await coordinator.ask({ kind: 'delete', name, generation })
  } catch (error) {
    if (toDbClusterError(error).code !== 'DATABASE_NOT_FOUND') throw error
  }
}

/** If this fails, the next requests to the database do the same. */
const makeEmptyAgain = (node: AdminNode, name: string, sealed: number): Promise<unknown> =>
  deleteSealed(node, name, sealed)
    .then(() => node.coordinator.ask({ kind: 'ensure', name }))
    .catch(() => undefined)

/** Runs an operation with its own time limit: the request that began the transfer may be over. */
export const runOwn = async (
  node: AdminNode,
  context: RequestContext,
  { record, operation }: { readonly record: DatabaseRecord; readonly operation: DataOperation },
): Promise<unknown> => {
  const { statements, readOnly } = checkStatements(node, operation)
  const deadline = new Deadline(LIMITS.queryTimeoutMs)
  try {
    const { principal } = context
    const own = { ...context, request: { ...context.request, operation }, deadline, hops: 0 }
    const route = { record, operation, statements, readOnly, principal, deadline, context: own, local: node.operations }
    return (await node.router.route(route)).result
  } finally {
    deadline.end()
  }
}

const notEmpty = (database: string): DbClusterError =>
  new DbClusterError('CONFLICT', `there is a database ${JSON.stringify(database)} already, and it is not empty`, {
    hint: 'choose a new name, or delete this database. An import or a restore can replace it: replace=true, --replace. `.import` of the shell adds CSV to a database that has tables',
  })

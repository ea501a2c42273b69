import { type DatabaseRecord, DbClusterError, internalName } from '@dbcluster/protocol'
import type { RequestContext } from '@dbcluster/replica'
import type { AdminComponents } from './components.js'

const CREATED_BY =
  'exec, query, transaction, schema and create-table create it on first access; list shows what is there'

/** Returns the metadata record of a database of the caller's app. @throws DbClusterError `DATABASE_NOT_FOUND` */
export const existing = (
  { coordinator }: Pick<AdminComponents, 'coordinator'>,
  { principal }: RequestContext,
  database: string,
): DatabaseRecord => {
  const record = coordinator.database(internalName(principal.app, database))
  if (record === undefined) throw notFound(database)
  return record
}

/** Checks that a database exists or once existed. A deleted one counts because it can still have a history. @throws DbClusterError `DATABASE_NOT_FOUND` */
export const checkHasExisted = (
  { coordinator }: Pick<AdminComponents, 'coordinator'>,
  name: string,
  database: string,
): void => {
  if (coordinator.record(name) !== undefined) return
  throw notFound(
    database,
    '`dbcluster db list` shows the databases, and `dbcluster backup list --deleted` the deleted ones',
  )
}

/** The error for a forwarded request about a database that is not in this node's metadata yet. */
export const notKnownYet = (name: string): DbClusterError =>
  new DbClusterError('NOT_REPLICA', `this node does not know ${name} yet`)

export const notFound = (database: string, hint: string = CREATED_BY): DbClusterError =>
  new DbClusterError('DATABASE_NOT_FOUND', `there is no database ${JSON.stringify(database)}`, { hint })

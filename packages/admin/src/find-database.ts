import { type DatabaseRecord, DbClusterError, internalName } from '@dbcluster/protocol'
import type { RequestContext } from '@dbcluster/replica'
import type { AdminComponents } from './components.js'

const CREATED_BY =
  'exec, query, transaction, schema and create-table create it on first access; list shows what is there'

/** @throws DbClusterError `DATABASE_NOT_FOUND` */
export const existing = (
  { coordinator }: Pick<AdminComponents, 'coordinator'>,
  { principal }: RequestContext,
  database: string,
): DatabaseRecord => {
  const record = coordinator.database(internalName(principal.app, database))
  if (record === undefined) throw notFound(database)
  return record
}

/** Accepts a deleted database too, because its history remains. @throws DbClusterError `DATABASE_NOT_FOUND` if no database has ever had the name */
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

/** The error for a forwarded request whose database the sender knows, but this node does not know yet. */
export const notKnownYet = (name: string): DbClusterError =>
  new DbClusterError('NOT_REPLICA', `this node does not know ${name} yet`)

export const notFound = (database: string, hint: string = CREATED_BY): DbClusterError =>
  new DbClusterError('DATABASE_NOT_FOUND', `there is no database ${JSON.stringify(database)}`, { hint })

import { Deadline } from '@dbcluster/base'
import {
  type DatabaseRecord,
  DbClusterError,
  HISTORY_LEVEL,
  type HistoryPosition,
  internalName,
  type TransferStatus,
  toDbClusterError,
} from '@dbcluster/protocol'
import { checkUnprotected } from '../../database/restrictions.js'
import { atOneHolder } from '../../routing/forwarder.js'
import type { RequestContext } from '../../routing/request-context.js'
import { backupsOf } from '../backups.js'
import type { AdminNode } from '../components.js'
import { notFound } from '../create-database.js'

/** A database that takes longer to store its last writes is read from the store as it is. */
const SHIP_WITHIN_MS = 5_000

/**
 * Has the last writes of a database stored by the node whose replica has everything. It wakes no database.
 * @throws DbClusterError `BACKUPS_OFF`, `DATABASE_UNAVAILABLE`, `BACKUP_STORE_FAILED`
 */
export const shipHistory = (
  node: AdminNode,
  context: RequestContext,
  record: DatabaseRecord,
): Promise<HistoryPosition> =>
  atOneHolder(node.network, context, record, async () => {
    const shipped = await backupsOf(node).shipNow(record.name, context.deadline.signal)
    if (shipped !== undefined) return shipped
    throw new DbClusterError('NOT_REPLICA', `the replica of ${record.name} on this node may lack the last writes`, {
      hint: 'try again: another node stores them',
    })
  })

/**
 * Brings the store up to date before it is read, so that a write that was just acknowledged is in it.
 * @returns undefined if the database is gone or does not answer. Its history is still of use then
 */
export const shipLastWrites = async (
  node: AdminNode,
  context: RequestContext,
  database: string,
): Promise<HistoryPosition | undefined> => {
  const record = node.coordinator.database(internalName(context.principal.app, database))
  if (record === undefined || context.hops > 0 || node.backups?.keepsHistory !== true) return undefined
  const deadline = new Deadline(Math.min(SHIP_WITHIN_MS, context.deadline.leftMs() / 2))
  const request = { ...context.request, operation: { op: 'shipHistory', database } } as const
  return deadline
    .wait(shipHistory(node, { ...context, request, deadline }, record))
    .catch((thrown: unknown) => {
      const { code, message: error } = toDbClusterError(thrown)
      node.logger.info('The history is read without its last writes', { database: record.name, code, error })
      return undefined
    })
    .finally(() => deadline.end())
}

/**
 * Begins to delete the backups and the history of a database. One that exists gets a new image first.
 * @throws DbClusterError `BACKUPS_OFF`, `DATABASE_NOT_FOUND`, `DATABASE_PROTECTED`, `UPGRADE_REQUIRED`, `DATABASE_UNAVAILABLE`
 */
export const purgeHistory = (
  node: AdminNode,
  context: RequestContext,
  { database }: { readonly database: string },
): Promise<TransferStatus> => {
  const { app } = context.principal
  const name = internalName(app, database)
  const backups = backupsOf(node)
  node.coordinator.requireLevel?.(HISTORY_LEVEL, 'a purge of the history')
  checkHasExisted(node, name, database)
  const here = (): Promise<TransferStatus> =>
    node.transfers.begin({ app, database }, async ({ signal, report }) => {
      report({ phase: 'storing', bytes: null })
      return { phase: 'done', bytes: null, purged: await backups.purgeHistory(name, signal) }
    })
  const record = node.coordinator.database(name)
  if (record === undefined) return here()
  checkUnprotected(record)
  return atOneHolder(node.network, context, record, here)
}

/** A deleted database has a history too. @throws DbClusterError `DATABASE_NOT_FOUND` if no database has ever had the name */
export const checkHasExisted = ({ coordinator }: AdminNode, name: string, database: string): void => {
  if (coordinator.record(name) !== undefined) return
  throw notFound(
    database,
    '`dbcluster db list` shows the databases, and `dbcluster backup list --deleted` the deleted ones',
  )
}

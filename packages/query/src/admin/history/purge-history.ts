import { HISTORY_LEVEL, internalName, type TransferStatus } from '@dbcluster/protocol'
import { checkUnprotected } from '../../database/restrictions.js'
import { atOneHolder } from '../../routing/forwarder.js'
import type { RequestContext } from '../../routing/request-context.js'
import { backupsOf } from '../backups.js'
import type { AdminNode } from '../components.js'
import { notFound } from '../create-database.js'

/**
 * Begins to delete the backups and the history of a database. An existing database gets a new image first.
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

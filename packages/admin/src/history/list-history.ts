import {
  DbClusterError,
  type HistoryPage,
  type HistoryRecord,
  internalName,
  LIMITS,
  type Operation,
  parsePosition,
} from '@dbcluster/protocol'
import type { RequestContext } from '@dbcluster/replica'
import { backupsOf } from '../backups/backups.js'
import { checkedOwnPastOf } from '../backups/own-past.js'
import type { StoreComponents } from '../components.js'
import { checkHasExisted } from '../find-database.js'
import { describeEntry } from './describe-entry.js'
import { shipLastWrites } from './ship-history.js'

/** The time limit for filling one page. The search continues when the caller requests the next page. */
const SEARCH_MAX_MS = 10_000

/**
 * Returns one page of a database's history of writes. It also works for a deleted database.
 * @throws DbClusterError `BACKUPS_OFF`, `DATABASE_NOT_FOUND`, `INVALID_VALUE`, `BACKUP_STORE_FAILED`
 */
export const listHistory = async (
  node: StoreComponents,
  context: RequestContext,
  operation: Extract<Operation, { op: 'history' }>,
): Promise<HistoryPage> => {
  const { database, sinceMs, untilMs, match, minRows, values = false, limit = LIMITS.historyPageDefault } = operation
  const before = operation.cursor === undefined ? undefined : parsePosition(operation.cursor, 'cursor')
  const after = operation.after === undefined ? undefined : parsePosition(operation.after, 'after')
  const store = backupsOf(node)
  if (!store.keepsHistory)
    throw new DbClusterError('BACKUPS_OFF', 'this node keeps no history of writes', {
      hint: 'set backup.history_days above 0 on every node; if it is, `dbcluster doctor` says whether its rqlited is the cause',
    })
  const name = internalName(context.principal.app, database)
  checkHasExisted(node, name, database)
  if (before === undefined) await shipLastWrites(node, context, database)
  const { signal } = context.deadline
  const { network } = store.catalog()
  const only = await checkedOwnPastOf(node, context, database)
  const backups = (await store.listOf(network, name, signal)).filter(only)
  const describe = (record: HistoryRecord) => describeEntry(record, { values, match, minRows })
  const withinMs = Math.min(SEARCH_MAX_MS, context.deadline.leftMs() / 2)
  return store.historyReader.page(
    { network, database: name, backups, only, before, after, sinceMs, untilMs, limit, withinMs, describe },
    signal,
  )
}

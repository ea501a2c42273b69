import type { Restorable } from '@dbcluster/backup'
import { Deadline } from '@dbcluster/base'
import {
  type DatabaseRecord,
  DbClusterError,
  type HistoryPosition,
  internalName,
  type Operation,
  toDbClusterError,
} from '@dbcluster/protocol'
import { atOneHolder, forward, type RequestContext } from '@dbcluster/replica'
import { backupsOf } from '../backups/backups.js'
import { notOwnPast, ownPastOf } from '../backups/own-past.js'
import type { StoreComponents } from '../components.js'

/** How long to wait for a database's last writes to reach the backup store. After this time, the node reads the history without them. */
const SHIP_WITHIN_MS = 5_000

/**
 * Uploads a database's last writes to the backup store, without waking the database. The upload runs on a node whose replica is up to date.
 * @throws DbClusterError `BACKUPS_OFF`, `DATABASE_UNAVAILABLE`, `BACKUP_STORE_FAILED`
 */
export const shipHistory = (
  node: StoreComponents,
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
 * Uploads Raft log entries from a quarantined replica on this node, if the backup store still lacks them.
 * @throws DbClusterError `BACKUPS_OFF`, `NOT_REPLICA`, `BACKUP_STORE_FAILED`
 */
export const shipEnded = async (
  node: StoreComponents,
  { principal, deadline }: RequestContext,
  { database, generation }: { readonly database: string; readonly generation: number },
): Promise<HistoryPosition> => {
  if (!ownPastOf(node, principal, database)({ generation })) throw notOwnPast(database, 'store the log of another one')
  const shipped = await backupsOf(node).shipEnded(internalName(principal.app, database), generation, deadline.signal)
  if (shipped !== undefined) return shipped
  throw new DbClusterError('NOT_REPLICA', `this node has no log of generation ${generation} of ${database}`, {
    hint: '`dbcluster backup list NAME` shows the copies that are left',
  })
}

/**
 * Uploads a database's last writes to the backup store. Call it before reading the history, so that recently acknowledged writes are included.
 * @returns undefined if the database is deleted or does not answer. The caller can still read the history that is already stored
 */
export const shipLastWrites = async (
  node: StoreComponents,
  context: RequestContext,
  database: string,
): Promise<HistoryPosition | undefined> => {
  const record = node.coordinator.database(internalName(context.principal.app, database))
  return (
    record && tryToShip(node, context, { op: 'shipHistory', database }, (limited) => shipHistory(node, limited, record))
  )
}

/** Uploads the last writes of a deleted or replaced database to the backup store, from the quarantined replicas among `copies`. */
export const shipQuarantined = async (
  node: StoreComponents,
  context: RequestContext,
  database: string,
  copies: readonly Restorable[],
): Promise<void> => {
  const shipping = copies.map(async ({ info: { quarantine, generation } }) => {
    if (quarantine === undefined) return
    const operation = { op: 'shipHistory', database, generation } as const
    await tryToShip<unknown>(node, context, operation, (limited) =>
      quarantine.peer_id === node.network.peerId
        ? shipEnded(node, limited, operation)
        : forward(node.network, quarantine.peer_id, limited, { readOnly: true }),
    )
  })
  await Promise.all(shipping)
}

const tryToShip = async <T>(
  node: StoreComponents,
  context: RequestContext,
  operation: Extract<Operation, { op: 'shipHistory' }>,
  ship: (limited: RequestContext) => Promise<T>,
): Promise<T | undefined> => {
  if (context.hops > 0 || node.backups?.keepsHistory !== true) return undefined
  const deadline = new Deadline(Math.min(SHIP_WITHIN_MS, context.deadline.leftMs() / 2))
  return deadline
    .wait(ship({ ...context, request: { ...context.request, operation }, deadline }))
    .catch((thrown: unknown) => {
      const { code, message: error } = toDbClusterError(thrown)
      const database = internalName(context.principal.app, operation.database)
      node.logger.info('The history is read without its last writes', { database, code, error })
      return undefined
    })
    .finally(() => deadline.end())
}

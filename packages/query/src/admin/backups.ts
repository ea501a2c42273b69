import { describeBackup } from '@dbcluster/backup'
import {
  beginsWithDigit,
  type DatabaseRecord,
  DbClusterError,
  type OperationResults,
  SCALE_LEVEL,
  splitInternalName,
  type TransferStatus,
  toDbClusterError,
} from '@dbcluster/protocol'
import { atOneHolder } from '../routing/forwarder.js'
import type { RequestContext } from '../routing/request-context.js'
import { nameOfNode } from './backup-failures.js'
import type { AdminNode } from './components.js'

/** @throws DbClusterError `BACKUPS_OFF` */
export const backupsOf = ({ backups }: AdminNode): NonNullable<AdminNode['backups']> => {
  if (backups !== undefined) return backups
  throw new DbClusterError('BACKUPS_OFF', 'this node has no store for backups', {
    hint: 'set backup.directory or backup.s3_bucket in the configuration of every node',
  })
}

/**
 * Has a database copied by the node whose replica has everything: the leader's, or any if it sleeps. It is not woken.
 * @throws DbClusterError `BACKUPS_OFF`, `DATABASE_UNAVAILABLE`; why it failed, if it did so within a second
 */
export const backUpNow = (node: AdminNode, context: RequestContext, record: DatabaseRecord): Promise<TransferStatus> =>
  atOneHolder(node.network, context, record, async () => {
    return node.transfers.begin(splitInternalName(record.name), async ({ signal, report }) => {
      const onStored = (bytes: number): void => report({ phase: 'storing', bytes })
      try {
        const { backup, isNew } = await backupsOf(node).backUpNow(record.name, { signal, onStored })
        return { phase: 'done', bytes: backup.storedBytes, is_new: isNew, backup: describeBackup(backup) }
      } catch (error) {
        throw onThisNode(node, error)
      }
    })
  })

/** The caller does not know which node makes a backup, and a store may fail on one node only. */
const onThisNode = (node: AdminNode, cause: unknown): DbClusterError => {
  const { code, message, hint, details } = toDbClusterError(cause)
  const { peerId } = node.network
  return new DbClusterError(code, `node ${nameOfNode(node, peerId)}: ${message}`, {
    hint,
    details: { ...details, peer_id: peerId },
    cause,
  })
}

/**
 * Takes over the API keys of a network that is gone. It can be repeated: a key that is known here stays as it is.
 * @throws DbClusterError `BACKUPS_OFF`, `BACKUP_NOT_FOUND`, `CONFLICT` if the store has several other networks, `NOT_ADMITTED`
 */
export const restoreNetwork = async (
  node: AdminNode,
  { deadline }: RequestContext,
  wanted: string | undefined,
): Promise<OperationResults['restoreNetwork']> => {
  const { network, takenAtMs, content } = await backupsOf(node).networks.find(wanted, deadline.signal)
  if (content.keys.some(({ grant }) => grant?.databases?.some(beginsWithDigit)))
    node.coordinator.requireLevel?.(SCALE_LEVEL, 'a key for a database whose name begins with a digit')
  for (const { id, grant, revoked } of content.keys) {
    deadline.check()
    // A revoked key must not be valid even for a moment, so it is restored without its permissions.
    await node.coordinator.ask({ kind: 'putKey', id, grant: revoked ? undefined : grant })
  }
  return {
    network,
    taken_at: new Date(takenAtMs).toISOString(),
    keys: content.keys.length,
    databases: content.databases.map(({ name, ...settings }) => ({ database: name, ...settings })),
  }
}

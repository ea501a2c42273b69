import { backupsOf, type CopyComponents, existing, nameOfNode, type StoreComponents } from '@dbcluster/admin'
import { describeBackup } from '@dbcluster/backup'
import { DbClusterError, type TransferStatus, toDbClusterError } from '@dbcluster/protocol'
import type { RequestContext } from '@dbcluster/replica'
import { atSource, requireSource, whereverSourceIs } from '../source-replica.js'
import type { JobOrder, Stage } from '../work.js'

/**
 * Starts a backup job on the leader's node, which has the latest writes. A sleeping database is backed up from any replica, without being woken.
 * @throws DbClusterError `BACKUPS_OFF`, `DATABASE_UNAVAILABLE`, or the job's error if the job fails within its first second
 */
export const backUp = (
  node: StoreComponents & CopyComponents,
  context: RequestContext,
  { database, start }: JobOrder<'backup'>,
): Promise<TransferStatus> => {
  const record = existing(node, context, database)
  return atSource(node, context, { record }, async () => {
    await requireSource(node, context, record.name)
    return start((job) => {
      const { signal, report } = job
      const onStored = (bytes: number): void => report({ phase: 'storing', bytes })
      const store = async (): Promise<Stage> => {
        try {
          const { backup, isNew } = await backupsOf(node).backUpNow(record.name, { signal, onStored })
          return { phase: 'done', bytes: backup.storedBytes, is_new: isNew, backup: describeBackup(backup) }
        } catch (error) {
          throw onThisNode(node, error)
        }
      }
      return whereverSourceIs(node, context, { record, job, operation: { op: 'backup', database } }, store)
    })
  })
}

/** Adds this node's name to a backup error. The caller needs the name, because the backup store may be failing for only this node. */
const onThisNode = (node: StoreComponents, cause: unknown): DbClusterError => {
  const { code, message, hint, details } = toDbClusterError(cause)
  const { peerId } = node.network
  return new DbClusterError(code, `node ${nameOfNode(node, peerId)}: ${message}`, {
    hint,
    details: { ...details, peer_id: peerId },
    cause,
  })
}

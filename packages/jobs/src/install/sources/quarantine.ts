/** The local replica of a deleted or replaced database, as the source of a restore. */
import type { RebuildComponents, Rebuilt, RestorableComponents } from '@dbcluster/admin'
import { type BackupInfo, DbClusterError } from '@dbcluster/protocol'
import { checkFreeSpace } from '@dbcluster/replica'
import type { JobContext } from '../../work.js'

type Components = RestorableComponents & RebuildComponents

/** Verifies the replica, so that its damage reaches no new database (I17). @throws DbClusterError `BACKUP_DAMAGED`, `BACKUP_NOT_FOUND` */
export const requireSound = async (node: Components, name: string, info: BackupInfo): Promise<void> => {
  const { file } = await findRemoved(node, name, info)
  if ((await node.removedReplicas.verify(file)) !== false) return
  const { peerId } = node.network
  throw new DbClusterError('BACKUP_DAMAGED', `the replica of ${name} in the quarantine of node ${peerId} is damaged`, {
    hint: '`dbcluster backup list NAME` shows the other copies, which may be older. A second restore takes the newest of them',
    details: { quarantine: peerId },
  })
}

/** Copies the replica. @throws DbClusterError `BACKUP_NOT_FOUND`, `DISK_FULL` */
export const fetchRemoved = async (
  node: Components,
  { name, info, to }: { readonly name: string; readonly info: BackupInfo; readonly to: string },
  { directory, signal }: JobContext,
): Promise<Rebuilt> => {
  const removed = await findRemoved(node, name, info)
  await checkFreeSpace(directory, removed.bytes)
  await node.copies.copyDatabase(removed.file, to, { signal })
  return { settings: removed.settings, foreignKeys: removed.foreignKeys, isChecked: true, notes: [] }
}

const findRemoved = async (node: Components, name: string, { taken_at }: BackupInfo) => {
  const removed = (await node.removedReplicas.list()).findLast(
    (replica) => replica.name === name && replica.removedAtMs === Date.parse(taken_at),
  )
  if (removed === undefined) throw noBackup(node, name)
  return removed
}

/** The error for a database that neither the store nor a quarantine has. @param first the time of its oldest copy */
export const noBackup = ({ backups }: Components, database: string, first?: string): DbClusterError => {
  const before = first === undefined ? '' : ` from before ${first}`
  const hint =
    backups === undefined
      ? 'this node has no store for backups (`backup` in its configuration), and no node that answers has the database in quarantine'
      : '`dbcluster backup list` shows the databases that have backups, and with a name their times; a new database gets its first one within seconds; `--network ID` restores from an earlier network'
  return new DbClusterError('BACKUP_NOT_FOUND', `there is no backup of ${database}${before}`, { hint })
}

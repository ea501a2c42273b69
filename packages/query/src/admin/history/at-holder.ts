import { type DatabaseRecord, DbClusterError, type HistoryPosition, type TransferStatus } from '@dbcluster/protocol'
import type { RequestContext } from '../../routing/request-context.js'
import type { AdminNode } from '../components.js'

/** The error of a node that keeps no history. */
export const historyOff = (): DbClusterError =>
  new DbClusterError('BACKUPS_OFF', 'this node keeps no history of writes', {
    hint: 'set backup.directory or backup.s3_bucket in the configuration of every node',
  })

/** @throws DbClusterError `BACKUPS_OFF` */
export const shipHistory = (_: AdminNode, __: RequestContext, ___: DatabaseRecord): Promise<HistoryPosition> =>
  Promise.reject(historyOff())

/** @throws DbClusterError `BACKUPS_OFF` */
export const purgeHistory = (): Promise<TransferStatus> => Promise.reject(historyOff())

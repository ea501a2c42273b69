import type { AdminComponents } from '@dbcluster/admin'
import type { Operation, OperationResults } from '@dbcluster/protocol'
import type { LocalDatabases } from '@dbcluster/replica'
import type { PageLogs, SyncInit } from './page-logs.js'

export type SyncOperation = Extract<Operation, { readonly op: 'sync' }>
export type SyncResult = OperationResults['sync']

/** What a node needs to serve embedded replicas. */
export interface SyncComponents
  extends Pick<
    AdminComponents,
    | 'authenticator'
    | 'backups'
    | 'coordinator'
    | 'gates'
    | 'logger'
    | 'network'
    | 'reader'
    | 'replicas'
    | 'transfersDirectory'
  > {
  readonly databases: LocalDatabases
  readonly pageLogs: PageLogs
  readonly sync: SyncInit
}

import { type Backups, createNodeBackups, type NodeBackupsComponents } from '@dbcluster/backup'
import type { NodeConfig } from '@dbcluster/config'
import type { Coordinator } from '@dbcluster/coordinator'
import { checkFreeSpace, type QueryService } from '@dbcluster/query'
import type { RemovedReplicas, ReplicaLogs, RqliteBinary } from '@dbcluster/rqlite'
import { readSecretFile } from '@dbcluster/runtime'

interface Parts extends Pick<NodeBackupsComponents, 'copies' | 'logger' | 'peerId'> {
  readonly coordinator: Coordinator
  readonly removedReplicas: RemovedReplicas
  readonly logs: ReplicaLogs
  readonly binary: RqliteBinary
  /** It is built after the backups, because it uses them too. */
  query(): QueryService
}

/** The backups and the history of a node; undefined if it has no store. */
export const openBackups = async ({ node, backup }: NodeConfig, parts: Parts): Promise<Backups | undefined> => {
  if (backup === undefined) return undefined
  const { query, binary, logs, ...shared } = parts
  return createNodeBackups(
    { dataDir: node.dataDir, ...backup },
    {
      ...shared,
      copyWhole: (name, how) => query().copyWhole(name, how),
      checkRoom: checkFreeSpace,
      readSecretFile,
      history: {
        logs,
        removedReplicas: shared.removedReplicas,
        annotate: (name, entries) => query().annotate(name, entries),
        sqliteVersion: binary.sqliteVersion ?? 'unknown',
        shipsLog: binary.shipsLog !== false,
        level: () => shared.coordinator.level,
      },
    },
  )
}

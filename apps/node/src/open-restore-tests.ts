import type { NodeConfig } from '@dbcluster/config'
import { RestoreTests } from '@dbcluster/query'
import type { RqliteBinary } from '@dbcluster/rqlite'

type Parts = Omit<ConstructorParameters<typeof RestoreTests>[1], 'sqliteVersion'> & { readonly binary: RqliteBinary }

/** The scheduled tests of restores; undefined if the node has no store, or they are switched off. */
export const openRestoreTests = (
  { node, backup }: NodeConfig,
  { binary, logs, ...parts }: Parts,
): RestoreTests | undefined =>
  backup?.tests &&
  new RestoreTests(
    { dataDir: node.dataDir, ...backup.tests },
    { ...parts, logs: binary.shipsLog === false ? undefined : logs, sqliteVersion: binary.sqliteVersion },
  )

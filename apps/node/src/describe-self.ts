import type { NodeConfig } from '@dbcluster/config'
import type { Network } from '@dbcluster/network'
import { announceVersion, type NodeInfo } from '@dbcluster/protocol'
import type { RqliteBinary } from '@dbcluster/rqlite'
import { announceBuild } from '@dbcluster/sql'
import { VERSION } from './version.js'

/** What this node tells the others of itself. */
export const describeSelf = (
  config: NodeConfig,
  network: Network,
  binary: RqliteBinary & { readonly sqliteOptions: readonly string[] },
): NodeInfo => ({
  name: config.node.name,
  ...(config.node.zone === undefined ? {} : { zone: config.node.zone }),
  address: config.node.advertiseAddress,
  multiaddrs: [...network.multiaddrs()],
  maxDatabases: config.database.maxDatabases,
  databases: 0,
  rqliteVersion: announceBuild(binary.version, binary.sqliteOptions),
  rqliteMajor: binary.major,
  ...(binary.sqliteVersion === undefined ? {} : { sqliteVersion: binary.sqliteVersion }),
  version: announceVersion(VERSION),
})

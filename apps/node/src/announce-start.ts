import { join } from 'node:path'
import type { NodeConfig } from '@dbcluster/config'
import type { Coordinator } from '@dbcluster/coordinator'
import { addressForOthers } from '@dbcluster/join'
import type { Network } from '@dbcluster/network'
import type { Logger } from '@dbcluster/protocol'
import { writeFileAtomic } from '@dbcluster/runtime'
import { VERSION } from './version.js'

/** What a node reports when it has started. */
export interface StartedNode {
  readonly coordinator: Pick<Coordinator, 'admitted' | 'upgradeWait' | 'onChanged' | 'roster'>
  readonly network: Pick<Network, 'peerId' | 'multiaddrs'>
  readonly httpUrl: string | undefined
  readonly logger: Logger
}

/** Writes `node.json`, where commands find this node. Logs `Node is ready` as soon as the node is a member of its network, and not dormant. */
export const announceStart = async (
  config: Pick<NodeConfig, 'node' | 'network' | 'database'>,
  { coordinator, network, httpUrl, logger }: StartedNode,
): Promise<void> => {
  const { dataDir, name, advertiseAddress } = config.node
  // Default paths are left out, because a command outside the node's container sees the data directory under another path.
  const unlessDefault = (path: string, file: string): string | undefined =>
    path === join(dataDir, 'keys', file) ? undefined : path
  const multiaddrs = network.multiaddrs()
  const announcement = {
    peer_id: network.peerId,
    pid: process.pid,
    multiaddrs: localAddresses(multiaddrs, config.node),
    http_url: httpUrl,
    network_key_file: unlessDefault(config.network.keyFile, 'network.key'),
    cluster_key_file: unlessDefault(config.network.clusterKeyFile, 'cluster.key'),
    has_secret: config.network.secret === undefined ? undefined : true,
    secret_file: config.network.secretFile,
  }
  await writeFileAtomic(join(dataDir, 'node.json'), `${JSON.stringify(announcement, undefined, 2)}\n`)
  const fields = { name, address: addressForOthers(multiaddrs, advertiseAddress), version: VERSION }
  const isReady = (): boolean => coordinator.admitted && coordinator.upgradeWait === undefined
  const sayReady = (): void => {
    logger.info('Node is ready', fields)
    const lack = lackOfNodes(coordinator.roster?.members.length ?? 0, config.database.replicationFactor)
    if (lack !== undefined) logger.info('No database can be created yet', lack)
  }
  if (isReady()) return sayReady()
  if (coordinator.admitted) logger.info('Node has started and waits for the upgrade of its network', fields)
  else logger.info('Node has started and asks to be admitted to the network', fields)
  const stopListening = coordinator.onChanged(() => {
    if (!isReady()) return
    stopListening()
    sayReady()
  })
}

/** For commands on this machine. They must work while the advertised name does not resolve, and after an IP address has changed. */
const localAddresses = (
  announced: readonly string[],
  { advertiseAddress, listenAddresses }: NodeConfig['node'],
): readonly string[] => {
  const isAdvertised = (address: string): number => Number(address.split('/')[2] === advertiseAddress)
  const isEverywhere = listenAddresses.some((address) => address.startsWith('/ip4/0.0.0.0/'))
  const loopback = isEverywhere ? announced[0]?.replace(/^\/\w+\/[^/]+/, '/ip4/127.0.0.1') : undefined
  const sorted = announced.toSorted((one, other) => isAdvertised(one) - isAdvertised(other))
  return [...new Set([...sorted, ...(loopback === undefined ? [] : [loopback])])]
}

/** Why a network that is smaller than the replication factor creates no database, and what to do. */
const lackOfNodes = (members: number, replicationFactor: number): Record<'reason' | 'hint', string> | undefined => {
  const more = replicationFactor - members
  if (more <= 0) return undefined
  return {
    reason: `a database has ${replicationFactor} replicas, so the network needs ${more} more node${more === 1 ? '' : 's'}`,
    hint: 'start more nodes. To work with one replica, start this node with --set database.replication_factor=1',
  }
}

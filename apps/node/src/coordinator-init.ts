import type { NodeConfig } from '@dbcluster/config'
import type { CoordinatorInit } from '@dbcluster/coordinator'
import { hasStoreAside } from '@dbcluster/metadata'
import { metadataOf } from './forget-metadata.js'

/** The settings of the coordinator that come from the node's configuration. */
export const coordinatorInitOf = ({ database, discovery }: NodeConfig) =>
  ({
    ...(discovery.founders.length > 0 && { founders: discovery.founders.map(({ name }) => name) }),
    replicationFactor: database.replicationFactor,
    createOnMajority: database.createOnMajority,
    foreignKeys: database.foreignKeys,
    maxDatabases: database.maxDatabases,
    maxAwake: database.maxAwake,
    wakesAtOnce: database.wakesAtOnce,
    creationTimeoutMs: database.creationTimeoutMs,
    antiEntropyMs: discovery.antiEntropyIntervalMs,
    healthCheckIntervalMs: discovery.healthCheckIntervalMs,
    replacementGraceMs: database.replacementGraceMs,
    zoneGraceMs: database.zoneGraceMs,
    replacementsAtOnce: database.replacementsAtOnce,
    balance: database.balance,
    balanceIntervalMs: database.balanceIntervalMs,
    hibernationTimeoutMs: database.hibernationTimeoutMs,
  }) satisfies Partial<CoordinatorInit>

/**
 * Whether this node may found a network: with the other founders, or alone if it has no bootstrap peers. A node that has given its store
 * up knows that a network exists, and waits for the others to connect.
 */
export const isFounder = async ({ node, discovery }: NodeConfig, others: readonly string[]): Promise<boolean> => {
  const { mayFound, founders } = discovery
  return (founders.length > 0 || (mayFound && others.length === 0)) && !(await hasStoreAside(metadataOf(node.dataDir)))
}

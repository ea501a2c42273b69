import type { NodeConfig } from '@dbcluster/config'
import type { CoordinatorInit } from '@dbcluster/coordinator'

/** The settings of the coordinator that come from the node's configuration. */
export const coordinatorInitOf = ({ database, discovery }: NodeConfig) =>
  ({
    replicationFactor: database.replicationFactor,
    createOnMajority: database.createOnMajority,
    foreignKeys: database.foreignKeys,
    maxDatabases: database.maxDatabases,
    maxAwake: database.maxAwake,
    ...(database.wakesAtOnce && { wakesAtOnce: database.wakesAtOnce }),
    creationTimeoutMs: database.creationTimeoutMs,
    antiEntropyMs: discovery.antiEntropyIntervalMs,
    healthCheckIntervalMs: discovery.healthCheckIntervalMs,
    replacementGraceMs: database.replacementGraceMs,
    ...(database.zoneGraceMs !== undefined && { zoneGraceMs: database.zoneGraceMs }),
    replacementsAtOnce: database.replacementsAtOnce,
    balance: database.balance,
    balanceIntervalMs: database.balanceIntervalMs,
    hibernationTimeoutMs: database.hibernationTimeoutMs,
  }) satisfies Partial<CoordinatorInit>

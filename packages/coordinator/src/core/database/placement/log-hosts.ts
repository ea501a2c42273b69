import { effectiveReplicas } from '@dbcluster/metadata'
import { isSharedLog, isVoterOfLog, LIMITS } from '@dbcluster/protocol'
import type { CoordinatorConfig } from '../../config.js'
import type { CoreContext } from '../../context.js'

/** Whether a node may ever have a replica of this database. A shared log stays on the voters that it is named after. */
export const mayHost = (name: string, peerId: string): boolean => !isSharedLog(name) || isVoterOfLog(name, peerId)

/** How many shared logs this node takes. They get only the ports that the awake replicas of databases cannot need. */
export const logsMax = ({ portPairs, maxAwake, maxDatabases }: CoordinatorConfig): number =>
  Math.min(LIMITS.sharedLogsPerNode, (portPairs || Number.POSITIVE_INFINITY) - Math.min(maxAwake, maxDatabases))

/** Whether the records show that a node has no room for one more shared log. */
export const hasMostLogs = ({ table }: CoreContext, peerId: string): boolean =>
  table.sharedLogs.filter((log) => effectiveReplicas(log).some((replica) => replica.peerId === peerId)).length >=
  LIMITS.sharedLogsPerNode

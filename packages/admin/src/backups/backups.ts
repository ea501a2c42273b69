import { DbClusterError, type OperationResults } from '@dbcluster/protocol'
import type { RequestContext } from '@dbcluster/replica'
import type { StoreComponents } from '../components.js'
import { lastGeneration } from '../databases/reserved-names.js'
import { restoreKeys } from '../keys/restore-keys.js'
import { isRestoredFrom } from '../seed-network.js'
import { changeReservations, type ReservationComponents } from './change-reservations.js'

/** Returns the node's backup component. @throws DbClusterError `BACKUPS_OFF` if the node has no backup store */
export const backupsOf = ({ backups }: Pick<StoreComponents, 'backups'>): NonNullable<StoreComponents['backups']> => {
  if (backups !== undefined) return backups
  throw new DbClusterError('BACKUPS_OFF', 'this node has no store for backups', {
    hint: 'set backup.directory or backup.s3_bucket in the configuration of every node',
  })
}

/**
 * Reserves the database names of a lost network, and then restores its API keys. The call is safe to repeat, because existing keys stay unchanged.
 * @throws DbClusterError `BACKUPS_OFF`, `BACKUP_NOT_FOUND`, `NOT_ADMITTED`, or an error of {@link changeReservations}.
 * The code is `CONFLICT` if `wanted` is undefined and the store has backups of several other networks
 */
export const restoreNetwork = async (
  node: StoreComponents & ReservationComponents,
  context: RequestContext,
  wanted: string | undefined,
): Promise<OperationResults['restoreNetwork']> => {
  const { deadline } = context
  const { network, takenAtMs, content } = await backupsOf(node).networks.find(wanted, deadline.signal)
  const databases = content.databases.map(({ name, ...settings }) => {
    const record = node.coordinator.database(name)
    const isRestored = record !== undefined && isRestoredFrom(record, network)
    const restored = isRestored && {
      replication_factor: record.placement?.replicationFactor ?? record.decree.replicationFactor,
    }
    return { database: name, ...settings, ...(restored && { restored }) }
  })
  const reserve = databases
    .filter(({ restored }) => restored === undefined)
    .map(({ database: name }) => ({ name, generation: lastGeneration(node.coordinator, name) }))
  if (reserve.length > 0) await changeReservations(node, context, { reserve })
  await restoreKeys(node, context, { network, keys: content.keys })
  return {
    network,
    taken_at: new Date(takenAtMs).toISOString(),
    keys: content.keys.length,
    reserved: true,
    databases,
  }
}

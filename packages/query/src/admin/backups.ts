import { beginsWithDigit, DbClusterError, type OperationResults, SCALE_LEVEL } from '@dbcluster/protocol'
import type { RequestContext } from '../routing/request-context.js'
import type { StoreComponents } from './components.js'

/** @throws DbClusterError `BACKUPS_OFF` */
export const backupsOf = ({ backups }: Pick<StoreComponents, 'backups'>): NonNullable<StoreComponents['backups']> => {
  if (backups !== undefined) return backups
  throw new DbClusterError('BACKUPS_OFF', 'this node has no store for backups', {
    hint: 'set backup.directory or backup.s3_bucket in the configuration of every node',
  })
}

/**
 * Takes over the API keys of a network that is gone. It can be repeated: a key that is known here stays as it is.
 * @throws DbClusterError `BACKUPS_OFF`, `BACKUP_NOT_FOUND`, `CONFLICT` if the store has several other networks, `NOT_ADMITTED`
 */
export const restoreNetwork = async (
  node: StoreComponents,
  { deadline }: RequestContext,
  wanted: string | undefined,
): Promise<OperationResults['restoreNetwork']> => {
  const { network, takenAtMs, content } = await backupsOf(node).networks.find(wanted, deadline.signal)
  if (content.keys.some(({ grant }) => grant?.databases?.some(beginsWithDigit)))
    node.coordinator.requireLevel?.(SCALE_LEVEL, 'a key for a database whose name begins with a digit')
  for (const { id, grant, revoked } of content.keys) {
    deadline.check()
    // A revoked key must not be valid even for a moment, so it is restored without its permissions.
    await node.coordinator.ask({ kind: 'putKey', id, grant: revoked ? undefined : grant })
  }
  return {
    network,
    taken_at: new Date(takenAtMs).toISOString(),
    keys: content.keys.length,
    databases: content.databases.map(({ name, ...settings }) => ({ database: name, ...settings })),
  }
}

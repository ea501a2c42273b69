import type { NetworkContent } from '@dbcluster/backup'
import { AWAITED_LIFE, internalName, type KeyGrant, splitInternalName } from '@dbcluster/protocol'
import type { RequestContext } from '@dbcluster/replica'
import type { StoreComponents } from '../components.js'
import { isRestoredFrom } from '../seed-network.js'
import { keysOfApp, lifeInKey } from './create-key.js'

type Components = Pick<StoreComponents, 'coordinator'>

/**
 * Restores the API keys from the backup of a lost network. A key that is tied to one database stays inactive until that database is restored.
 * Otherwise the key could open an unrelated database that was created in the new network under the same name.
 * @throws DbClusterError `NOT_ADMITTED`
 */
export const restoreKeys = async (
  { coordinator }: Components,
  { deadline }: RequestContext,
  { network, keys }: { readonly network: string; readonly keys: NetworkContent['keys'] },
): Promise<void> => {
  const lifeHere = ({ app, databases: [database = ''] = [] }: KeyGrant): Pick<KeyGrant, 'life' | 'lifeId'> => {
    const record = coordinator.database(internalName(app, database))
    return record !== undefined && isRestoredFrom(record, network) ? lifeInKey(record) : { life: AWAITED_LIFE }
  }
  const here = ({ lifeId: _, ...grant }: KeyGrant): KeyGrant => ({
    ...grant,
    ...(grant.life !== undefined && lifeHere(grant)),
    ...(grant.since && { since: Object.fromEntries(Object.keys(grant.since).map((database) => [database, 1])) }),
  })
  for (const { id, grant, revoked, without = [] } of keys) {
    deadline.check()
    // Restore a revoked key as a bare id without permissions. Restoring it fully and then revoking it would make it valid for a moment.
    if (revoked) await coordinator.ask({ kind: 'putKey', id })
    else if (grant !== undefined) await coordinator.ask({ kind: 'putKey', id, grant: here(grant) })
    for (const database of without) await coordinator.ask({ kind: 'putKey', id, without: database })
  }
}

/** Activates a database's API keys once the database is restored from a backup of `network`. `name` includes the app prefix. */
export const resumeKeys = async (node: Components, name: string, network: string): Promise<void> => {
  const { coordinator } = node
  const record = coordinator.database(name)
  if (record === undefined || network === coordinator.roster?.networkId || !isRestoredFrom(record, network)) return
  const { app, database } = splitInternalName(name)
  for (const { id, grant } of keysOfApp(node, app))
    if (grant?.life === AWAITED_LIFE && grant.databases?.[0] === database)
      await coordinator.ask({ kind: 'putKey', id, grant: { ...grant, ...lifeInKey(record) } })
}

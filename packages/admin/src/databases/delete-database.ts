import type { DeleteResult } from '@dbcluster/protocol'
import type { RequestContext } from '@dbcluster/replica'
import { existing } from '../find-database.js'
import { type KeyListComponents, keysNaming } from '../keys/keys.js'

/**
 * Deletes a database. Some API keys would also open a future database of the same name. The result lists them, if the caller may see keys.
 * @throws DbClusterError `DATABASE_NOT_FOUND`, and the errors of the coordinator's `delete` request
 */
export const deleteDatabase = async (
  node: KeyListComponents,
  context: RequestContext,
  { database }: { readonly database: string },
): Promise<DeleteResult> => {
  const { app, databases, life } = context.principal
  const { name } = existing(node, context, database)
  await node.coordinator.ask({ kind: 'delete', name, ...(life !== undefined && { life }) })
  const keys = (databases === undefined ? keysNaming(node, app, database) : [])
    .filter(({ outlasts }) => outlasts)
    .map(({ recordId: _, outlasts: __, ...key }) => key)
  return keys.length === 0 ? { deleted: true } : { deleted: true, keys }
}

import type { ReservedNames } from '@dbcluster/admin'
import { DbClusterError, internalName } from '@dbcluster/protocol'
import type { RequestContext } from '@dbcluster/replica'
import { hasTables, type TargetComponents } from './empty-target.js'

/** What {@link checkUnreserved} needs from the node. */
export type UnreservedComponents = TargetComponents & { readonly reserved: ReservedNames }

/**
 * Refuses a request for a database that is waiting to be restored, and moves that restore to the front of the queue.
 * @throws DbClusterError `DATABASE_UNAVAILABLE`
 */
export const checkUnreserved = async (
  node: UnreservedComponents,
  context: RequestContext,
  database: string,
): Promise<void> => {
  const { coordinator, reserved } = node
  const name = internalName(context.principal.app, database)
  if (!reserved.has(name)) return
  const record = coordinator.database(name)
  if (record !== undefined && (await hasTables(node, context, { database, record }))) {
    // Release the name. The database already has tables, so the pending restore would not overwrite it.
    await reserved.change({ release: [name] })
    return
  }
  reserved.request(name)
  throw new DbClusterError(
    'DATABASE_UNAVAILABLE',
    `the database ${JSON.stringify(database)} waits for its restore from a backup`,
    {
      hint: `send the request again: requested databases are restored first. If this lasts, an operator runs \`dbcluster backup restore-all\` again, or gives the name up with \`dbcluster backup release ${name}\``,
      details: { retry_after: 1 },
    },
  )
}

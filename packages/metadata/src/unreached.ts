import { type DatabaseRecord, DbClusterError, splitInternalName } from '@dbcluster/protocol'
import { effectiveReplicas } from './effective-replicas.js'

/**
 * Refuses to end a database while the nodes with most of its replicas are out of reach. Those may only be cut off, and would go on
 * answering reads and acknowledging writes. A node that an operator has forgotten does not count.
 * @param members the roster
 * @returns undefined if the nodes out of reach cannot serve the database alone
 */
export const refusalIfUnreached = (
  record: DatabaseRecord,
  members: readonly { readonly peerId: string }[],
  isReached: (peerId: string) => boolean,
): DbClusterError | undefined => {
  const holders = effectiveReplicas(record).map(({ peerId }) => peerId)
  const missing = holders.filter((peerId) => !isReached(peerId) && members.some((one) => one.peerId === peerId))
  if (missing.length <= holders.length / 2) return undefined
  const { database } = splitInternalName(record.name)
  return new DbClusterError(
    'DATABASE_UNAVAILABLE',
    `${missing.length} of the ${holders.length} nodes that hold ${database} do not answer. They may still serve it, so it cannot be deleted or replaced`,
    {
      hint: 'nothing has changed. Bring those nodes back. If they are lost for good, run `dbcluster node forget` for them',
      details: { missing_nodes: missing },
    },
  )
}

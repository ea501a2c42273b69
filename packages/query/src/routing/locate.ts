import { effectiveReplicas } from '@dbcluster/metadata'
import type { DatabaseRecord, OperationResults } from '@dbcluster/protocol'
import type { QueryNode, RequestContext } from '../server/components.js'

/** Where a database's replicas are reached, the leader's node first where it is known. */
export const locate = async (
  { coordinator, network, router, sessions }: QueryNode,
  context: RequestContext,
  record: DatabaseRecord,
): Promise<OperationResults['locate']> => {
  const [leader, index] = await Promise.all([
    sessions.leaderOf(record.name, context.deadline),
    context.hops > 0 ? sessions.appliedIndex(record.name).catch(() => undefined) : undefined,
  ])
  const remembered = router.rememberedLeader(record.name)
  const placed = effectiveReplicas(record)
  const first = placed.find(({ peerId, raftId }) => (leader === undefined ? peerId === remembered : raftId === leader))
  const order = first === undefined ? placed : [first, ...placed.filter((replica) => replica !== first)]
  const addresses = new Map(coordinator.nodes().map((node) => [node.peerId, node.info.value.multiaddrs]))
  return {
    ...(index === undefined ? {} : { applied: { ...historyOf(record), index } }),
    replicas: order.map(({ peerId }) => ({
      peerId,
      multiaddrs: peerId === network.peerId ? network.multiaddrs() : (addresses.get(peerId) ?? []),
    })),
  }
}

/** Which cluster a database has, and how often an operator has recovered that one from a single replica. */
export const historyOf = ({
  decree,
  placement,
}: DatabaseRecord): { readonly clusterId: string; readonly recovery: number } => ({
  clusterId: decree.clusterId,
  recovery: placement?.recovery ?? 0,
})

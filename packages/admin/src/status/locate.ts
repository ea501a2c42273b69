import { effectiveReplicas } from '@dbcluster/metadata'
import type { DatabaseRecord, OperationResults } from '@dbcluster/protocol'
import { type LocalDatabases, lineageOf, type RequestContext, type Routing } from '@dbcluster/replica'
import type { AdminComponents } from '../components.js'

/** The addresses of the nodes that hold a database. The leader's node comes first, if it is known. */
export const locate = async (
  {
    coordinator,
    network,
    router,
    databases,
  }: Pick<AdminComponents, 'coordinator' | 'network'> & {
    readonly router: Routing
    readonly databases: LocalDatabases
  },
  context: RequestContext,
  record: DatabaseRecord,
): Promise<OperationResults['locate']> => {
  const own = databases.running(record.name)
  const isWriter = databases.writerOf(record.name) === network.peerId
  const applied = () => (isWriter ? databases.confirmAsleep(record.name) : own?.appliedIndex().catch(() => undefined))
  const [leader, index] = await Promise.all([own?.leaderId(context.deadline), context.hops > 0 ? applied() : undefined])
  const remembered = router.rememberedLeader(record.name)
  const placed = effectiveReplicas(record)
  const first = placed.find(({ peerId, raftId }) => (leader === undefined ? peerId === remembered : raftId === leader))
  const order = first === undefined ? placed : [first, ...placed.filter((replica) => replica !== first)]
  const addresses = new Map(coordinator.nodes().map((node) => [node.peerId, node.info.value.multiaddrs]))
  return {
    ...(index === undefined ? {} : { applied: { ...lineageOf(record), index } }),
    replicas: order.map(({ peerId }) => ({
      peerId,
      multiaddrs: context.principal.narrow
        ? []
        : peerId === network.peerId
          ? network.multiaddrs()
          : (addresses.get(peerId) ?? []),
    })),
  }
}

import { setTimeout as pause } from 'node:timers/promises'
import { type DatabaseRecord, type OperationResults, splitInternalName, toDbClusterError } from '@dbcluster/protocol'
import type { DatabaseComponents } from './components.js'
import { forward } from './forwarding/forwarder.js'
import type { RequestContext } from './forwarding/request-context.js'
import type { LocalDatabases } from './local-databases.js'
import { hasLineage, nodeOf } from './placement.js'

const CATCH_UP_MAX_MS = 1_000
const POLL_MS = 20

/** Waits briefly for the local follower, awake or asleep, to apply all writes acknowledged before this call. Returns false if it still lags, its leader answers late, or it is not a follower. */
export const hasCaughtUp = async (
  {
    network,
    databases,
    coordinator,
  }: Pick<DatabaseComponents, 'coordinator' | 'network'> & { readonly databases: LocalDatabases },
  context: RequestContext,
  record: DatabaseRecord,
): Promise<boolean> => {
  const replica = databases.running(record.name)
  const leader = replica ? nodeOf(record, await replica.leaderId(context.deadline)) : databases.writerOf(record.name)
  if (leader === undefined || leader === network.peerId) return false
  const untilMs = performance.now() + CATCH_UP_MAX_MS
  const { database } = splitInternalName(record.name)
  const answer = await forward(network, leader, context, {
    readOnly: true,
    operation: { op: 'locate', database },
    timeoutMs: CATCH_UP_MAX_MS,
  }).catch((error: unknown) => {
    context.deadline.check()
    if (toDbClusterError(error).code !== 'TIMEOUT') throw error
  })
  const applied = (answer?.result as OperationResults['locate'] | undefined)?.applied
  // Give up unless the leader's log index is from the same Raft cluster as ours. The database may have been replaced meanwhile.
  if (applied === undefined || !hasLineage(record, applied)) return false
  while (performance.now() < untilMs) {
    context.deadline.check()
    const { stopped } = coordinator.ownReplica(record.name)
    const asleep = stopped?.clusterId === record.decree.clusterId ? stopped.lastIndex : 0
    const index = replica ? (await replica.client.status({ timeoutMs: CATCH_UP_MAX_MS })).fsmIndex : asleep
    if (index >= applied.index) return true
    await pause(POLL_MS)
  }
  return false
}

import { type DatabaseRecord, finalName, LIMITS, type ReplicaAssignment, type ReplicaState } from '@dbcluster/protocol'
import type { CoreContext } from '../context.js'
import {
  forgottenReplicas,
  hasPorts,
  isSameAddress,
  isWarm,
  type RaftEndpoint,
  subjectOf,
} from '../network/addresses.js'
import { memoryOf } from '../network/consensus/acceptor-memory.js'

/** What a node says about its replica. */
type OwnState = Omit<ReplicaState, 'claim'> & {
  readonly assignment: ReplicaAssignment
  readonly claim?: RaftEndpoint | undefined
}

/**
 * Publishes the state of a replica of this node, and its address if that has ever differed from the decree. Earlier reports of
 * recoveries and addresses stay known.
 */
export const report = (context: CoreContext, name: string, { assignment, claim, ...state }: OwnState): void => {
  const record = context.table.database(name)
  if (record === undefined) return
  const before = record.replicas[context.self.peerId]?.value
  const same = before?.clusterId === state.clusterId ? before : undefined
  const { raftId, host, httpPort, raftPort } = assignment
  const isWhereDecreed = record.decree.replicas.some(
    (replica) => replica.raftId === raftId && replica.httpPort === httpPort && isSameAddress(replica, assignment),
  )
  const recovery = Math.max(state.recovery ?? 0, same?.recovery ?? 0)
  const reported: ReplicaState = {
    ...addressFields(context, record, { assignment, claim }),
    ...state,
    ...(recovery === 0 ? {} : { recovery }),
    // Keep reporting the address after a return to the decreed one, because the placement may still have the other address.
    ...(isWhereDecreed && same?.address === undefined ? {} : { address: { raftId, host, httpPort, raftPort } }),
  }
  const changed = context.table.putReplicaState(name, reported)
  // Only the proposer waits for the files of a new replica. Its established record brings the reports to all nodes.
  if (state.status === 'stopped' && !record.established) context.shareWith(proposerOf(context, record), changed)
  else context.share(changed)
}

/** The node with the latest ballot for a database that is being created. */
const proposerOf = ({ acceptors }: CoreContext, { name, decree }: DatabaseRecord): string =>
  (memoryOf(acceptors.get(finalName(name)), decree.generation)?.promised ?? decree.ballot).proposer

/** The address fields of a report. Adds the last reported address to `former`, and drops the addresses that are free again. */
const addressFields = (
  context: CoreContext,
  record: DatabaseRecord,
  { assignment, claim }: Pick<OwnState, 'assignment' | 'claim'>,
): Pick<ReplicaState, 'former' | 'claim' | 'seenEpoch'> => {
  const claimed = claim === undefined ? {} : { claim: { host: claim.host, raftPort: claim.raftPort } }
  const before = record.replicas[assignment.peerId]?.value
  const last = subjectOf(record, assignment.peerId)
  if (before?.clusterId !== record.decree.clusterId || last === undefined) return claimed
  const forgotten = forgottenReplicas(context, record)
  const former = [...(before.former ?? []), ...(isWarm(before) || !hasPorts(last) ? [] : [last])]
    .map((address) => ({ raftId: last.raftId, ...address }))
    .filter((one) => (one.raftId === assignment.raftId ? !isSameAddress(one, assignment) : !forgotten.has(one.raftId)))
    .map(({ raftId, host, raftPort }) => ({ host, raftPort, ...(raftId === assignment.raftId ? {} : { raftId }) }))
    .slice(-LIMITS.formerAddresses)
  const { seenEpoch } = before
  return {
    ...claimed,
    ...(former.length === 0 ? {} : { former }),
    ...(seenEpoch === undefined || last.raftId !== assignment.raftId ? {} : { seenEpoch }),
  }
}

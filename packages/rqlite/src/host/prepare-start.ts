import { hostAndPort } from '../arguments/replica-arguments.js'
import { prepareHistory } from './histories.js'
import type { LaunchMarks } from './launch-mark.js'
import type { HostedReplicaRequest } from './replica-host.js'
import type { Launch } from './replica-spec-of.js'
import { isOfMember, startOf } from './start-of.js'
import { removeStopRecord } from './stop-record.js'
import { checkSnapshotSynced } from './unsynced-snapshot.js'

/** What a directory is made ready with. */
export interface Preparation {
  readonly directory: string
  readonly marks: LaunchMarks
  /** Takes the replica's ports. */
  readonly reservePorts: () => void
  /** Ends whatever may run on the directory. */
  readonly stopStrays: () => Promise<void>
}

/**
 * Makes a replica's directory ready for a start.
 * @returns how it is to start; or why the replica is lost, and then nothing has changed
 * @throws DbClusterError `RQLITED_REFUSED` when a power cut may have damaged its snapshot
 */
export const prepareStart = async (
  request: HostedReplicaRequest,
  { directory, marks, reservePorts, stopStrays }: Preparation,
): Promise<Launch | { readonly lost: string }> => {
  const { name, decree, assignment } = request
  const member = { clusterId: decree.clusterId, raftId: assignment.raftId }
  const start = await startOf(request, directory)
  if (start === undefined) return { lost: `its Raft state is gone (${directory})` }
  const mismatch = isOfMember(start) ? await marks.mismatch(name, member) : undefined
  if (mismatch !== undefined) return { lost: `${mismatch} (${directory})` }
  await checkSnapshotSynced(directory)
  reservePorts()
  // First void, then running: two of these would be two truths about one log. The count puts both on disk.
  await removeStopRecord(directory)
  await marks.count(name, member)
  const self = { id: assignment.raftId, address: hostAndPort(assignment.host, assignment.raftPort) }
  const recovery = await prepareHistory(directory, { start, recovery: request.recovery ?? 0, self, stopStrays })
  return { start, recovery }
}

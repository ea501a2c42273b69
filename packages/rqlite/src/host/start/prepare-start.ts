import type { Logger } from '@dbcluster/protocol'
import { hostAndPort } from '../../internals/raft-peer.js'
import { checkAfterPowerCut, settleSnapshot } from '../../power/go-back.js'
import { syncReceived } from '../../power/unsynced-snapshot.js'
import { keepSleepingFile } from '../../power/way-back.js'
import type { HostedReplicaRequest } from '../replica-host.js'
import { readStopRecord, removeStopRecord } from '../stop-record.js'
import type { LaunchMarks } from './launch-mark.js'
import { prepareHistory } from './lineage.js'
import type { Launch } from './replica-spec-of.js'
import { isOfMember, startOf } from './start-of.js'

/** What a directory is made ready with. */
export interface Preparation {
  readonly directory: string
  readonly marks: LaunchMarks
  readonly logger: Logger
  /** Takes the replica's ports. */
  readonly reservePorts: () => void
  /** Ends whatever may run on the directory. */
  readonly stopStrays: () => Promise<void>
}

/**
 * Makes a replica's directory ready for a start.
 * @returns how it is to start; or why the replica is lost, and then nothing has changed
 * @throws DbClusterError `RQLITED_REFUSED` when a power cut may have damaged its snapshot, and there is no way back
 */
export const prepareStart = async (
  request: HostedReplicaRequest,
  { directory, marks, logger, reservePorts, stopStrays }: Preparation,
): Promise<Launch | { readonly lost: string }> => {
  const { name, decree, assignment } = request
  const member = { clusterId: decree.clusterId, raftId: assignment.raftId }
  const start = await startOf(request, directory)
  if (start === undefined) return { lost: `its Raft state is gone (${directory})` }
  const mismatch = isOfMember(start) ? await marks.mismatch(name, member) : undefined
  if (mismatch !== undefined) return { lost: `${mismatch} (${directory})` }
  await checkAfterPowerCut(directory, logger)
  reservePorts()
  const stopped = await readStopRecord(directory)
  // Without that file, the next snapshot makes a copy.
  if (stopped !== undefined) await keepSleepingFile(directory, stopped.lastIndex).catch(() => undefined)
  // First void, then running: two of these would be two truths about one log. The count puts both on disk.
  await removeStopRecord(directory)
  await marks.count(name, member)
  await syncReceived(directory)
  // A recovery changes the voters in the snapshot. The way back in a mark would undo that.
  if (start.kind === 'recover') await stopStrays().then(() => settleSnapshot(directory, logger))
  const self = { id: assignment.raftId, address: hostAndPort(assignment.host, assignment.raftPort) }
  const recovery = await prepareHistory(directory, { start, recovery: request.recovery ?? 0, self, stopStrays })
  return { start, recovery }
}

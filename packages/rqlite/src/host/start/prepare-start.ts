import type { Logger, StopRecord } from '@dbcluster/protocol'
import { whileChanging } from '../../integrity/sleeping-files.js'
import type { Verified } from '../../integrity/verified.js'
import { beginLog, FIRST_SNAPSHOT } from '../../internals/first-snapshot.js'
import { hostAndPort } from '../../internals/raft-peer.js'
import { checkAfterPowerCut, settleSnapshot } from '../../power/go-back.js'
import { isMarked } from '../../power/snapshot-records.js'
import { syncReceived } from '../../power/unsynced-snapshot.js'
import { keepSleepingFile } from '../../power/way-back.js'
import type { WrittenFiles } from '../../sleeper/written-files.js'
import type { HostedReplicaRequest, ReplicaNews } from '../replica-host.js'
import { readStopRecord, removeStopRecord } from '../stop-record.js'
import { writeCopiedVoters } from './copied-voters.js'
import type { LaunchMarks } from './launch-mark.js'
import { prepareLineage } from './lineage.js'
import type { Launch } from './replica-spec-of.js'
import { dropStaleLog } from './stale-log.js'
import { isOfMember, startOf } from './start-of.js'

/** What `prepareStart` needs from the host. */
export interface Preparation {
  readonly directory: string
  readonly marks: LaunchMarks
  readonly logger: Logger
  readonly reservePorts: () => void
  /** Verifies the files of the replica while it still has this stop record, and mends what it can. */
  readonly verify: (stopped: StopRecord) => Promise<Verified | undefined>
  readonly written: WrittenFiles
  /** Stops any process that still uses the directory. */
  readonly stopStrays: () => Promise<void>
}

type Refusal = Extract<ReplicaNews, { readonly type: 'replicaLost' | 'replicaDamaged' }>

/**
 * Prepares a replica's directory for a start.
 * @returns how to start the replica and the stop record that it had, or the news that it is lost or damaged. Its directory then stays as it is
 * @throws DbClusterError `RQLITED_REFUSED` if a power cut may have damaged the snapshot, and there is no fallback copy
 */
export const prepareStart = async (
  request: HostedReplicaRequest,
  { directory, marks, logger, reservePorts, verify, written, stopStrays }: Preparation,
): Promise<(Launch & { readonly stopped: StopRecord | undefined }) | Refusal> => {
  const { name, decree, assignment } = request
  const member = { clusterId: decree.clusterId, raftId: assignment.raftId }
  const found = await readStopRecord(directory)
  const damage = found?.clusterId === decree.clusterId ? (await verify(found))?.damage : undefined
  if (damage !== undefined && (damage.kind === 'rows' || !request.despiteDamage))
    return { type: 'replicaDamaged', damage }
  const start = await startOf(request, directory)
  if (start === undefined) return { type: 'replicaLost', reason: `its Raft state is gone (${directory})` }
  const mismatch = isOfMember(start) ? await marks.mismatch(name, member) : undefined
  if (mismatch !== undefined) return { type: 'replicaLost', reason: `${mismatch} (${directory})` }
  // rqlited would delete the WAL, and start from the snapshot.
  const unfolded = await written.fold(name, request.despiteDamage)
  if (unfolded !== undefined) return { type: 'replicaDamaged', damage: unfolded }
  const stopped = found && (await readStopRecord(directory))
  await checkAfterPowerCut(directory, logger)
  reservePorts()
  if (stopped?.lastIndex === FIRST_SNAPSHOT.index) await beginLog(directory)
  if (request.copied) await writeCopiedVoters(directory, request.copied, stopped ? undefined : stopStrays)
  const self = { id: assignment.raftId, address: hostAndPort(assignment.host, assignment.raftPort) }
  const lineage = { start, recovery: request.recovery ?? 0, self, stopStrays }
  // A recovery has not taken back its pledges to a shared log. Without a stop record, a crash would let it vote in the old lineage.
  const mayHavePledged = written.hasStore && stopped !== undefined && damage === undefined && !isMarked(directory)
  if (start.kind === 'recover' && mayHavePledged)
    await whileChanging(directory, async () => void (await prepareLineage(directory, lineage)))
  // Keep the SQLite file as a fallback in case a power cut damages the next snapshot. If this fails, a fallback can still be made later.
  if (stopped !== undefined) await keepSleepingFile(directory, stopped.lastIndex).catch(() => undefined)
  if (stopped !== undefined) await written.release(name, stopped.clusterId)
  // The stop record holds the log index at which the replica last stopped. That index is outdated as soon as rqlited runs again.
  await removeStopRecord(directory)
  // This also syncs the directory to disk, so a power cut cannot bring the stop record back.
  await marks.count(name, member)
  await syncReceived(directory)
  if (stopped === undefined) await dropStaleLog(directory, stopStrays)
  // Before a recovery, make the latest snapshot final: either sync it to disk or roll it back.
  // The recovery writes the new voters into the latest snapshot, so a later rollback would bring the old voters back.
  if (start.kind === 'recover') await stopStrays().then(() => settleSnapshot(directory, logger))
  const recovery = await prepareLineage(directory, lineage)
  return { start, recovery, stopped }
}

import { existsSync, mkdirSync } from 'node:fs'
import { dirname } from 'node:path'
import { syncLocalPath } from '@dbcluster/base'
import { DbClusterError, type Decree, type ReplicaAssignment, type StopRecord } from '@dbcluster/protocol'
import type { ReplicaSpec } from '../../arguments/replica-spec.js'
import { withChecksums } from '../../integrity/sleeping-files.js'
import { createStopFile } from '../../integrity/stop-file.js'
import { completeFirstSnapshot, FIRST_SNAPSHOT } from '../../internals/first-snapshot.js'
import type { RaftPeer } from '../../internals/raft-peer.js'
import { linkOrCopy, replicaFiles } from '../../internals/replica-files.js'
import { createMarkedFile } from '../../process/marked-files.js'
import { originOf } from '../removal/origin.js'
import type { Seeds } from './seeds.js'

/** A replica of a database that is being created. */
export interface NewReplica {
  readonly name: string
  readonly decree: Decree
  readonly assignment: ReplicaAssignment
  /** The first configuration of its Raft cluster. */
  readonly voters: readonly RaftPeer[]
  /** Whether rqlited is known to open the seed. */
  readonly isChecked: boolean
}

/**
 * Writes the directory of a sleeping replica that has never run: a snapshot with all voters, an empty log, and a stop record of run 0.
 * No file is written atomically, because the node discards a replica that it has not finished. All files are synced at the end.
 * @throws DbClusterError `CONFLICT` if the directory has data of an unknown replica; the errors of {@link Seeds}
 */
export const writeReplica = async (
  { decree, voters, isChecked }: NewReplica,
  spec: ReplicaSpec,
  { seeds, signal }: { readonly seeds: Seeds; readonly signal: AbortSignal },
): Promise<StopRecord> => {
  const { directory, clusterId, raftId } = spec
  const files = replicaFiles(directory)
  if (existsSync(files.data))
    throw new DbClusterError('CONFLICT', `${files.data} exists, and belongs to no known replica`, {
      hint: 'move it away',
    })
  if (!isChecked) await seeds.check(spec, decree, signal)
  mkdirSync(directory, { recursive: true, mode: 0o700 })
  createMarkedFile(files.member, { clusterId, raftId, ...originOf(decree) })
  const sorted = [...voters].sort((a, b) => (a.id < b.id ? -1 : 1))
  let record: StopRecord = {
    clusterId,
    run: 0,
    lastIndex: FIRST_SNAPSHOT.index,
    lastTerm: FIRST_SNAPSHOT.term,
    voters: sorted,
  }
  const keep = async (snapshot: string): Promise<void> => {
    // Reads use this name. rqlited deletes it at its start, so it never writes into the snapshot through it.
    await linkOrCopy(snapshot, files.database)
    // `completeFirstSnapshot` writes its files before it waits for the disk, so the checksums cover them.
    await Promise.all([completeFirstSnapshot(directory, voters), leaveRecord()])
  }
  const leaveRecord = async (): Promise<void> => {
    const stop = await withChecksums(directory, record)
    record = stop.record
    createStopFile(directory, stop)
    await Promise.all([files.database, files.member, files.stopped, directory, dirname(directory)].map(syncLocalPath))
  }
  await seeds.install(spec, decree, { keep, signal })
  return record
}

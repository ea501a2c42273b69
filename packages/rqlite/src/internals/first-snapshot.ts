import { mkdirSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { syncLocalPath } from '@dbcluster/base'
import { rqliteFiles } from './data-directory.js'
import { raftLogFile } from './raft-log.js'
import type { RaftPeer } from './raft-peer.js'
import { replicaFiles } from './replica-files.js'
import { writeFirstLog } from './rewrite-raft-log.js'

/** The log entry for which a first snapshot stands. */
export const FIRST_SNAPSHOT = { term: 1, index: 1 } as const

/** The lowest index of a delta. A replica that has begun to start without it has the entry of {@link beginLog} before it. */
export const FIRST_DELTA_INDEX = 3

/** As rqlited names them: term, index, and when it was taken. */
export const FIRST_SNAPSHOT_ID = '1-1-0'

/** Begins the first Raft state of a replica. @returns where its SQLite file belongs */
export const beginFirstSnapshot = (directory: string): string => {
  const path = firstSnapshotFile(directory)
  mkdirSync(join(dirname(path), FIRST_SNAPSHOT_ID), { recursive: true, mode: 0o700 })
  // rqlited turns the empty file into its log. Without a file, it would start as a new node.
  writeFileSync(raftLogFile(directory), '', { mode: 0o600 })
  return path
}

const firstSnapshotFile = (directory: string): string =>
  join(rqliteFiles(replicaFiles(directory).data).snapshots[0], `${FIRST_SNAPSHOT_ID}.db`)

/**
 * Completes the first Raft state of a replica around its SQLite file: a snapshot that names all members, and an empty log.
 * Replicas with the same snapshot are a cluster as soon as they start, and the leader has nothing to send them.
 * rqlited 8 and 9 read this format, and rqlited 10 converts it. All of rqlited's directory is synced afterwards.
 */
export const completeFirstSnapshot = async (
  directory: string,
  members: readonly RaftPeer[],
  suffrage: 'voter' | 'nonvoter' = 'voter',
): Promise<void> => {
  const path = firstSnapshotFile(directory)
  const meta = join(dirname(path), FIRST_SNAPSHOT_ID, 'meta.json')
  const Servers = members.map(({ id, address }) => ({
    Suffrage: suffrage === 'voter' ? 0 : 1,
    ID: id,
    Address: address,
  }))
  const content = {
    ...{ Version: 1, ID: FIRST_SNAPSHOT_ID, Index: FIRST_SNAPSHOT.index, Term: FIRST_SNAPSHOT.term, Peers: null },
    ...{ Configuration: { Servers }, ConfigurationIndex: 1, Size: statSync(path).size },
  }
  writeFileSync(meta, `${JSON.stringify(content)}\n`, { mode: 0o600 })
  await Promise.all([path, meta, dirname(meta), dirname(path), replicaFiles(directory).data].map(syncLocalPath))
}

/**
 * Before the first start, gives an empty log the same first entry on all replicas. A follower with entries accepts more only after an entry
 * that its log has, and not after its snapshot (hashicorp/raft, `appendEntries`). Without a common entry, a leader that must replace or
 * repeat the first one would send the snapshot again and again. Index 1 stays out of the log, so that a newcomer gets the snapshot.
 */
export const beginLog = async (directory: string): Promise<void> => {
  if (statSync(raftLogFile(directory)).size > 0) return
  await writeFirstLog(directory, { ...FIRST_SNAPSHOT, index: FIRST_SNAPSHOT.index + 1 })
}

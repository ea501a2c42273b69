import { existsSync } from 'node:fs'
import { freeBytes } from '@dbcluster/base'
import type { RqliteCapabilities } from '../../binary/capabilities.js'
import type { RqliteClient } from '../../client/rqlite-client.js'
import { bytesOf, removeIfPresent, replicaFiles } from '../../internals/replica-files.js'
import { newestSnapshotName, requireWholeSnapshot } from '../../internals/snapshot-files.js'
import { syncSnapshots } from '../../internals/sync-to-disk.js'
import { isMarked } from '../../power/snapshot-records.js'
import { withSync } from '../../power/unsynced-snapshot.js'
import { prepareWayBack, trailingEntriesFor, WHOLE_LOG } from '../../power/way-back.js'
import { TRAILING_ENTRIES } from './log-budget.js'

/** The minimum timeout of a snapshot. A small database needs only milliseconds, so this leaves a wide margin. */
const SNAPSHOT_LIMIT_MS = 10_000
/** The assumed copy speed, used to extend a snapshot's timeout. With a fixed timeout, a large database could time out on every attempt. */
const BYTES_PER_MS = 20_000

/** What `takeSnapshot` needs to know of a running replica. */
export interface SnapshotOf {
  readonly directory: string
  readonly client: RqliteClient
  readonly capabilities: Pick<RqliteCapabilities, 'failedSnapshotLeavesHole'>
  /** How many log entries to keep, in addition to the entries needed to recover from a power cut. @default 10_240 */
  readonly trailingEntries?: number
  /** Copy the whole database, and not only what has changed. @default false */
  readonly isWhole?: boolean
  /** Checks that the SQLite file has missed no write of the Raft log. @default no check */
  readonly prove?: (() => Promise<boolean>) | undefined
}

/**
 * Takes a snapshot, and syncs it to disk. If the disk has room, an earlier snapshot (`wayBack`) is kept as a fallback until the sync ends.
 * @throws Error if rqlited took no snapshot, or if the snapshot could not be verified
 */
export const takeSnapshot = async (of: SnapshotOf): Promise<void> => {
  const { directory, client, capabilities, prove, trailingEntries: wanted = TRAILING_ENTRIES } = of
  /** Throws if the SQLite file may have missed a write. This check runs before and after the snapshot, because writes continue in between. */
  const requireProof = async (): Promise<void> => {
    if ((await prove?.()) === false) throw new Error('its file is not proved')
  }
  await requireProof()
  const { snapshotOpen, database, wal } = replicaFiles(directory)
  const request = async (trailingEntries: number, isWhole: boolean): Promise<void> => {
    if (isWhole) await requireWholeSnapshot(directory)
    const timeoutMs = SNAPSHOT_LIMIT_MS + Math.floor((bytesOf(database) + bytesOf(wal)) / BYTES_PER_MS)
    await client.snapshot({ timeoutMs, trailingEntries })
  }
  // rqlite 10 needs neither the fallback snapshot nor the mark below. It has another snapshot format, and makes and syncs snapshots itself.
  if (!capabilities.failedSnapshotLeavesHole)
    return request(wanted, of.isWhole === true)
      .then(() => syncSnapshots(directory))
      .then(requireProof)

  const wayBack = await prepareWayBack(directory)
  // After a failed or interrupted snapshot, an incremental one could miss changes, so copy the whole database.
  const isWhole = of.isWhole === true || hasOpenSnapshot(directory)
  await withSync(directory, wayBack, async () => {
    if (wayBack === undefined) return request(wanted, isWhole)
    // Tell Raft how many log entries to keep. Recovery from a power cut needs all entries since the fallback snapshot (`wayBack`).
    // For a full snapshot, keep the whole log, because any number of entries may arrive meanwhile.
    await request(isWhole ? WHOLE_LOG : await trailingEntriesFor(directory, wayBack, wanted), isWhole)
    await requireProof()
  })
  await removeIfPresent(snapshotOpen)
  // Without a fallback, check the proof only after the sync. The new snapshot is the only one, so it must reach the disk even if the check throws.
  if (wayBack === undefined) await requireProof()
}

/** Checks that the disk has room for a snapshot. @throws Error if the snapshot would leave less than `floorBytes` free */
export const checkRoomForSnapshot = async (directory: string, floorBytes: number): Promise<void> => {
  const { database, wal } = replicaFiles(directory)
  const isWhole = hasOpenSnapshot(directory) || (await newestSnapshotName(directory)) === undefined
  // Full snapshot: wal (growth of the SQLite file) + database + wal (a copy of the grown file).
  // Incremental snapshot: wal (growth of the SQLite file) + wal (a copy of the WAL) + wal (merging that copy into the previous snapshot).
  const neededBytes = 2 * bytesOf(wal) + bytesOf(isWhole ? database : wal)
  const free = await freeBytes(directory)
  if (free < neededBytes + floorBytes) throw new Error(`it takes ${neededBytes} bytes, and the disk has ${free} free`)
}

/** Whether the last snapshot was started but never confirmed as successful. If so, an incremental snapshot could miss changes. */
export const hasOpenSnapshot = (directory: string): boolean =>
  isMarked(directory) || existsSync(replicaFiles(directory).snapshotOpen)

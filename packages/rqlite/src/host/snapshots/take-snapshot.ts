import { existsSync } from 'node:fs'
import { rm, writeFile } from 'node:fs/promises'
import { freeBytes } from '@dbcluster/base'
import type { RqliteCapabilities } from '../../binary/capabilities.js'
import type { RqliteClient } from '../../client/rqlite-client.js'
import { bytesOf, replicaFiles } from '../../internals/replica-files.js'
import { newestSnapshotName, requireWholeSnapshot } from '../../internals/snapshot-files.js'
import { syncSnapshots } from '../../internals/sync-to-disk.js'
import { withSync } from '../../power/unsynced-snapshot.js'
import { prepareWayBack, trailingEntriesFor, WHOLE_LOG } from '../../power/way-back.js'
import { TRAILING_ENTRIES } from './log-budget.js'

/** The minimum timeout of a snapshot. A small database needs only milliseconds, so this leaves a wide margin. */
const SNAPSHOT_LIMIT_MS = 10_000
/** The timeout grows by 1 ms for this many bytes of data. With a fixed timeout, a large database could fail every retry, as each copies it all. */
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
 * Takes a snapshot, and syncs it. Until the sync, the replica keeps an earlier snapshot as a fallback (`wayBack`), if the disk has room.
 *
 * If a snapshot is not known to have succeeded, the next one copies the whole database, because an incremental one could miss changes.
 * A marker file exists from the start of a snapshot until its success, so that the node remembers a failure across restarts.
 * @throws Error if rqlited took no snapshot, or if the snapshot could not be verified
 */
export const takeSnapshot = async (of: SnapshotOf): Promise<void> => {
  const { directory, client, capabilities, prove, trailingEntries: wanted = TRAILING_ENTRIES } = of
  /** Throws if the SQLite file may have missed a write. It runs before the snapshot, and again afterwards to cover writes that arrived meanwhile. */
  const requireProof = async (): Promise<void> => {
    if ((await prove?.()) === false) throw new Error('its file is not proved')
  }
  await requireProof()
  const { snapshotOpen, database, wal } = replicaFiles(directory)
  const request = async (trailingEntries: number, isWhole: boolean): Promise<void> => {
    if (isWhole) await requireWholeSnapshot(directory)
    const timeoutMs = SNAPSHOT_LIMIT_MS + Math.floor(((await bytesOf(database)) + (await bytesOf(wal))) / BYTES_PER_MS)
    await client.snapshot({ timeoutMs, trailingEntries })
  }
  // rqlite 10 needs no fallback copy or marker file. It has another snapshot format, and takes and syncs snapshots by itself.
  if (!capabilities.failedSnapshotLeavesHole)
    return request(wanted, of.isWhole === true)
      .then(() => syncSnapshots(directory))
      .then(requireProof)

  const wayBack = await prepareWayBack(directory)
  const isWhole = of.isWhole === true || hasOpenSnapshot(directory)
  await writeFile(snapshotOpen, '', { mode: 0o600 })
  await withSync(directory, wayBack, async () => {
    if (wayBack === undefined) return request(wanted, isWhole)
    // Keep the log entries since the fallback snapshot, because a recovery replays them. Raft counts the entries to keep from the log's end.
    // Any number of entries may arrive during a slow full snapshot, so keep the whole log in that case.
    await request(isWhole ? WHOLE_LOG : await trailingEntriesFor(directory, wayBack, wanted), isWhole)
    await requireProof()
  })
  await rm(snapshotOpen, { force: true })
  // Without a fallback copy, check for missed writes only after the sync. The snapshot cannot be undone, so a failed check must not skip the sync.
  if (wayBack === undefined) await requireProof()
}

/**
 * Checks the disk space for a snapshot. rqlited first moves the write-ahead log into the SQLite file. A full snapshot then copies
 * that file. An incremental snapshot copies the write-ahead log, and applies it to the previous snapshot.
 * @throws Error if the snapshot would leave less than `floorBytes` free
 */
export const checkRoomForSnapshot = async (directory: string, floorBytes: number): Promise<void> => {
  const { database, wal } = replicaFiles(directory)
  const isWhole = hasOpenSnapshot(directory) || (await newestSnapshotName(directory)) === undefined
  const neededBytes = 2 * (await bytesOf(wal)) + (await bytesOf(isWhole ? database : wal))
  const free = await freeBytes(directory)
  if (free < neededBytes + floorBytes) throw new Error(`it takes ${neededBytes} bytes, and the disk has ${free} free`)
}

/** Whether the last snapshot was started but never confirmed as successful. If so, an incremental snapshot could miss changes. */
export const hasOpenSnapshot = (directory: string): boolean => existsSync(replicaFiles(directory).snapshotOpen)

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

/** The base timeout of a snapshot. It is generous, because a small database needs only milliseconds. */
const SNAPSHOT_LIMIT_MS = 10_000
/** The timeout grows by 1 ms per this many bytes. Otherwise a large database could time out forever, because each retry is a full snapshot. */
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
  /** Checks that the file has every applied write. @default no check */
  readonly prove?: (() => Promise<boolean>) | undefined
}

/**
 * Takes a snapshot, and syncs it. Until the sync, the replica keeps an earlier snapshot as a fallback (`wayBack`), if the disk has room.
 *
 * After an unconfirmed snapshot, the next one copies the whole database, because an incremental one could miss changes. A marker
 * file records the attempt first, so that this also works after a restart of the node.
 * @throws Error if rqlited took no snapshot, or if the snapshot could not be verified
 */
export const takeSnapshot = async (of: SnapshotOf): Promise<void> => {
  const { directory, client, capabilities, prove, trailingEntries: wanted = TRAILING_ENTRIES } = of
  /** Throws if the file may have missed a write. Called before and after the snapshot, because the snapshot includes entries that arrive in between. */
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
    // Keep the whole log during a full snapshot, because the snapshot can take so long that no fixed margin covers the new entries.
    await request(isWhole ? WHOLE_LOG : await trailingEntriesFor(directory, wayBack, wanted), isWhole)
    await requireProof()
  })
  await rm(snapshotOpen, { force: true })
  // Without a fallback copy, the snapshot cannot be undone. So the sync came first, and the check for missed writes runs only now.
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

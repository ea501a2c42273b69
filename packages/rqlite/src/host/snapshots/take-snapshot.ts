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

/** A snapshot of a small database takes milliseconds. */
const SNAPSHOT_LIMIT_MS = 10_000
/** Larger ones get more time. After a timeout the next snapshot is a whole one, which would time out again. */
const BYTES_PER_MS = 20_000

/** A running replica as far as a snapshot of it needs it. */
export interface SnapshotOf {
  readonly directory: string
  readonly client: RqliteClient
  readonly capabilities: Pick<RqliteCapabilities, 'failedSnapshotLeavesHole'>
  /** Entries of the log that stay, besides those since the way back. @default 10_240 */
  readonly trailingEntries?: number
  /** Copy the whole database, and not only what has changed. @default false */
  readonly isWhole?: boolean
  /** Whether the file has all that it has applied. @default it has */
  readonly prove?: (() => Promise<boolean>) | undefined
}

/**
 * Takes a snapshot, and syncs it. Until then the replica keeps a way back, if its disk has room for one.
 * After an unconfirmed snapshot, the next one holds the whole database, where one with only the
 * changes would have a hole. The host writes a mark before it asks rqlited, so a node that adopts the process knows that, too.
 * @throws Error when rqlited took none, or nobody could make sure that it would be sound
 */
export const takeSnapshot = async (of: SnapshotOf): Promise<void> => {
  const { directory, client, capabilities, prove, trailingEntries: wanted = TRAILING_ENTRIES } = of
  /** It runs again after the snapshot, which also has the entries that have arrived meanwhile. */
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
  // Version 10 has another format, takes snapshots without a request, and syncs them itself.
  if (!capabilities.failedSnapshotLeavesHole)
    return request(wanted, of.isWhole === true)
      .then(() => syncSnapshots(directory))
      .then(requireProof)

  const wayBack = await prepareWayBack(directory)
  const isWhole = of.isWhole === true || hasOpenSnapshot(directory)
  await writeFile(snapshotOpen, '', { mode: 0o600 })
  await withSync(directory, wayBack, async () => {
    if (wayBack === undefined) return request(wanted, isWhole)
    // A whole snapshot can take so long that no margin covers the entries that arrive meanwhile.
    await request(isWhole ? WHOLE_LOG : await trailingEntriesFor(directory, wayBack, wanted), isWhole)
    await requireProof()
  })
  await rm(snapshotOpen, { force: true })
  // Such a snapshot cannot be undone, so it is synced first.
  if (wayBack === undefined) await requireProof()
}

/**
 * A snapshot moves the write-ahead log into the SQLite file. Then it copies that file, or it copies the log and adds it to the last copy.
 * @throws Error unless `floorBytes` stay free after that
 */
export const checkRoomForSnapshot = async (directory: string, floorBytes: number): Promise<void> => {
  const { database, wal } = replicaFiles(directory)
  const isWhole = hasOpenSnapshot(directory) || (await newestSnapshotName(directory)) === undefined
  const neededBytes = 2 * (await bytesOf(wal)) + (await bytesOf(isWhole ? database : wal))
  const free = await freeBytes(directory)
  if (free < neededBytes + floorBytes) throw new Error(`it takes ${neededBytes} bytes, and the disk has ${free} free`)
}

/** Whether the last snapshot was not seen to succeed. A snapshot that rqlited takes by itself would have a hole then. */
export const hasOpenSnapshot = (directory: string): boolean => existsSync(replicaFiles(directory).snapshotOpen)

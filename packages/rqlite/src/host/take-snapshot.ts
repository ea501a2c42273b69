import { existsSync } from 'node:fs'
import { rm, writeFile } from 'node:fs/promises'
import type { RqliteCapabilities } from '../binary/capabilities.js'
import type { RqliteClient } from '../client/rqlite-client.js'
import { requireWholeSnapshot } from '../internals/snapshot-files.js'
import { syncSnapshots } from '../internals/sync-to-disk.js'
import { withSync } from '../power/unsynced-snapshot.js'
import { prepareWayBack, trailingEntriesFor, WHOLE_LOG } from '../power/way-back.js'
import { bytesOf, replicaFiles } from '../process/replica-files.js'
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
}

/**
 * Takes a snapshot, and syncs it. Until then the replica keeps a way back, if its disk has room for one.
 * After an unconfirmed snapshot, the next one holds the whole database, where one with only the
 * changes would have a hole. The host writes a mark before it asks rqlited, so a node that adopts the process knows that, too.
 * @throws Error when rqlited took none, or nobody could make sure that it would be sound
 */
export const takeSnapshot = async (of: SnapshotOf): Promise<void> => {
  const { directory, client, capabilities, trailingEntries: wanted = TRAILING_ENTRIES } = of
  const { snapshotOpen, database, wal } = replicaFiles(directory)
  const request = async (trailingEntries: number, isWhole: boolean): Promise<void> => {
    if (isWhole) await requireWholeSnapshot(directory)
    const timeoutMs = SNAPSHOT_LIMIT_MS + Math.floor(((await bytesOf(database)) + (await bytesOf(wal))) / BYTES_PER_MS)
    await client.snapshot({ timeoutMs, trailingEntries })
  }
  // Version 10 has another format, takes snapshots without a request, and syncs them itself.
  if (!capabilities.failedSnapshotLeavesHole)
    return request(wanted, of.isWhole === true).then(() => syncSnapshots(directory))

  const wayBack = await prepareWayBack(directory)
  const isWhole = of.isWhole === true || hasOpenSnapshot(directory)
  await writeFile(snapshotOpen, '', { mode: 0o600 })
  await withSync(directory, wayBack, async () => {
    if (wayBack === undefined) return request(wanted, isWhole)
    // A whole snapshot can take so long that no margin covers the entries that arrive meanwhile.
    return request(isWhole ? WHOLE_LOG : await trailingEntriesFor(directory, wayBack, wanted), isWhole)
  })
  await rm(snapshotOpen, { force: true })
}

/** Whether the last snapshot was not seen to succeed. A snapshot that rqlited takes by itself would have a hole then. */
export const hasOpenSnapshot = (directory: string): boolean => existsSync(replicaFiles(directory).snapshotOpen)

import { existsSync } from 'node:fs'
import { rm, stat, writeFile } from 'node:fs/promises'
import type { RqliteCapabilities } from '../binary/capabilities.js'
import type { RqliteClient } from '../client/rqlite-client.js'
import { requireWholeSnapshot } from '../internals/snapshot-files.js'
import { replicaFiles } from '../process/replica-files.js'
import { TRAILING_ENTRIES } from './log-budget.js'
import { withSync } from './unsynced-snapshot.js'

/** A snapshot of a small database takes milliseconds. */
const SNAPSHOT_LIMIT_MS = 10_000
/** Larger ones get more time. After a timeout the next snapshot is a whole one, which would time out again. */
const BYTES_PER_MS = 20_000

/** A running replica as far as a snapshot of it needs it. */
export interface SnapshotOf {
  readonly directory: string
  readonly client: RqliteClient
  readonly capabilities: Pick<RqliteCapabilities, 'failedSnapshotLeavesHole'>
  /** Entries of the log that stay. @default 10_240 */
  readonly trailingEntries?: number
  /** Copy the whole database, and not only what has changed. @default false */
  readonly isWhole?: boolean
}

/**
 * Takes a snapshot, and syncs it. After one that was not seen to succeed the next one holds the whole database, where one with only the
 * changes would have a hole. The host writes a mark before it asks rqlited, so a node that adopts the process knows that, too.
 * @throws Error when rqlited took none, or nobody could make sure that it would be sound
 */
export const takeSnapshot = async (of: SnapshotOf): Promise<void> => {
  const { directory, client, capabilities, trailingEntries = TRAILING_ENTRIES } = of
  const { snapshotOpen, database, wal } = replicaFiles(directory)
  const guards = capabilities.failedSnapshotLeavesHole
  if (of.isWhole === true || (guards && hasOpenSnapshot(directory))) await requireWholeSnapshot(directory)
  if (guards) await writeFile(snapshotOpen, '', { mode: 0o600 })
  const timeoutMs = SNAPSHOT_LIMIT_MS + Math.floor(((await bytesOf(database)) + (await bytesOf(wal))) / BYTES_PER_MS)
  await withSync(directory, () => client.snapshot({ timeoutMs, trailingEntries }))
  if (guards) await rm(snapshotOpen, { force: true })
}

/** Whether the last snapshot was not seen to succeed. One that rqlited takes by itself would have a hole then. */
export const hasOpenSnapshot = (directory: string): boolean => existsSync(replicaFiles(directory).snapshotOpen)

/** The size of a file; 0 if it is missing. */
export const bytesOf = async (path: string): Promise<number> => (await stat(path).catch(() => undefined))?.size ?? 0

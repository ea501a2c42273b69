import { existsSync } from 'node:fs'
import { rm, writeFile } from 'node:fs/promises'
import type { RqliteCapabilities } from '../binary/capabilities.js'
import type { RqliteClient } from '../client/rqlite-client.js'
import { requireWholeSnapshot } from '../internals/snapshot-files.js'
import { replicaFiles } from '../process/replica-files.js'
import { TRAILING_ENTRIES } from './log-budget.js'
import { withSync } from './unsynced-snapshot.js'

/** A snapshot of a small database takes milliseconds. The caller waits no longer than this. */
const SNAPSHOT_LIMIT_MS = 10_000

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
  const { snapshotOpen } = replicaFiles(directory)
  const guards = capabilities.failedSnapshotLeavesHole
  if (of.isWhole === true || (guards && hasOpenSnapshot(directory))) await requireWholeSnapshot(directory)
  if (guards) await writeFile(snapshotOpen, '', { mode: 0o600 })
  await withSync(directory, () => client.snapshot({ timeoutMs: SNAPSHOT_LIMIT_MS, trailingEntries }))
  if (guards) await rm(snapshotOpen, { force: true })
}

/** Whether the last snapshot was not seen to succeed. One that rqlited takes by itself would have a hole then. */
export const hasOpenSnapshot = (directory: string): boolean => existsSync(replicaFiles(directory).snapshotOpen)

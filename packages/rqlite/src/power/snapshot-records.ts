/** What the host records on disk about the snapshots of a replica. */
import { existsSync, readFileSync } from 'node:fs'
import { rename } from 'node:fs/promises'
import { uptime } from 'node:os'
import { syncLocalPath } from '@dbcluster/base'
import { absent } from '../internals/absent.js'
import { readJsonFile, removeFile, replicaFiles, writeJsonFile } from '../internals/replica-files.js'
import type { SnapshotPosition } from '../internals/snapshot-store.js'

/** A synced state from which the log leads to the present one. */
export interface WayBack {
  /** The log must have all entries after this index. */
  readonly index: number
  /** The `meta.json` for the copy of a snapshot. Absent before the first snapshot, when the log alone has everything. */
  readonly meta?: SnapshotPosition
}

/** Exists from before a request for a snapshot until the snapshot is finished, proved and synced. */
export interface UnsyncedMark {
  /** Absent once the host has begun to go back. */
  readonly boot?: string
  /** Absent if the disk had no room for one. */
  readonly wayBack?: WayBack | undefined
}

/** The newest snapshot that is known to be on the disk. */
export interface SyncedRecord {
  /** The boot in which the replica last ran. */
  readonly boot: string
  /** Absent before the first snapshot. */
  readonly id?: string | undefined
  /** How much the snapshots since the way back have changed. */
  readonly changedBytes: number
}

/** Whether a replica has an {@link UnsyncedMark}. */
export const isMarked = (directory: string): boolean => existsSync(replicaFiles(directory).snapshotUnsynced)

/** Undefined if there is none. A mark that cannot be read names no boot and no way back. */
export const readMark = async (directory: string): Promise<UnsyncedMark | undefined> =>
  isMarked(directory) ? ((await readJsonFile(replicaFiles(directory).snapshotUnsynced)) ?? {}) : undefined

/** Writes the mark. That also syncs the names in the replica's directory, among them that of the way back. */
export const writeMark = (directory: string, wayBack: WayBack | undefined): Promise<void> =>
  writeJsonFile(replicaFiles(directory).snapshotUnsynced, { boot: bootId(), wayBack })

/** Records that the snapshot is given up, so that each later start goes back. */
export const markAsDamaged = (directory: string, wayBack: WayBack): Promise<void> =>
  writeJsonFile(replicaFiles(directory).snapshotUnsynced, { wayBack })

/** Removes the mark durably. */
export const removeMark = (directory: string): Promise<void> => removeFile(replicaFiles(directory).snapshotUnsynced)

/** Removes the mark of a snapshot that is synced but has not succeeded. Its new name makes the next snapshot a whole one. */
export const leaveOpen = async (directory: string): Promise<void> => {
  const { snapshotUnsynced, snapshotOpen } = replicaFiles(directory)
  await rename(snapshotUnsynced, snapshotOpen)
  await syncLocalPath(directory)
}

/** Undefined until the host has written one. */
export const readSynced = async (directory: string): Promise<SyncedRecord | undefined> =>
  ((await readJsonFile(replicaFiles(directory).snapshotSynced)) ?? undefined) as SyncedRecord | undefined

/** Writes the record durably. The caller has synced the snapshot. */
export const writeSynced = (directory: string, id: string | undefined, changedBytes = 0): Promise<void> =>
  writeJsonFile(replicaFiles(directory).snapshotSynced, { boot: bootId(), id, changedBytes })

/** Whether the machine has not restarted since a mark or a record was written. */
export const isOfThisBoot = ({ boot }: { readonly boot?: string }): boolean => boot === bootId()

/** Differs after each start of the machine. Without /proc, it is the minute of that start. */
const bootId = (): string => {
  try {
    return readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim()
  } catch (error) {
    return absent(error) ?? String(Math.round((Date.now() / 1_000 - uptime()) / 60))
  }
}

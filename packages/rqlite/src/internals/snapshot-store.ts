/** The directory of snapshots of rqlite 8 and 9. A snapshot is a SQLite file `ID.db`, and `ID/meta.json`. */
import { mkdirSync, watch } from 'node:fs'
import { copyFile, link, mkdir, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { syncPath, unlessMissing } from '@dbcluster/base'
import { rqliteFiles } from './data-directory.js'
import { bytesOf, namesIn, readJsonFile, replicaFiles, writeJsonFile } from './replica-files.js'
import { type SnapshotName, snapshotNamesAmong } from './snapshot-files.js'
import { syncSnapshots } from './sync-to-disk.js'

/** The fields of `meta.json` that say where a snapshot stands in the log. Its other fields are carried along. */
export interface SnapshotPosition {
  readonly ID: string
  readonly Index: number
  readonly Term: number
  /** The entry that set the voters of this snapshot. */
  readonly ConfigurationIndex: number
  readonly Size?: number
}

const storeOf = (directory: string): string => rqliteFiles(replicaFiles(directory).data).snapshots[0]

const snapshotsOf = (directory: string): readonly SnapshotName[] => snapshotNamesAmong(namesIn(storeOf(directory)))

/** The snapshot that rqlited would start from; undefined if there is none. */
export const storedSnapshot = async (directory: string): Promise<SnapshotName | undefined> => snapshotsOf(directory)[0]

/** The SQLite file of a snapshot. */
export const snapshotFile = (directory: string, id: string): string => join(storeOf(directory), `${id}.db`)

/** Where the `meta.json` of a snapshot is. */
export const snapshotMetaFile = (directory: string, id: string): string => join(storeOf(directory), id, 'meta.json')

/** The `meta.json` of a snapshot; undefined if it cannot be read. */
export const snapshotMeta = async (directory: string, id: string): Promise<SnapshotPosition | undefined> => {
  const meta = (await readJsonFile(snapshotMetaFile(directory, id))) as SnapshotPosition | undefined
  return meta?.ID === id && Number.isSafeInteger(meta.ConfigurationIndex) ? meta : undefined
}

/** Whether rqlited ended in the middle of a snapshot. Its next start would complete that, in place and without a sync. */
export const isSnapshotHalfDone = async (directory: string): Promise<boolean> => {
  const [newest, older] = snapshotsOf(directory)
  if (newest === undefined) return false
  if (older !== undefined || (await snapshotMeta(directory, newest.id)) === undefined) return true
  return bytesOf(`${snapshotFile(directory, newest.id)}-wal`) > 0
}

/**
 * Removes all snapshots of a stopped replica, and installs another one. The result is synced. After a crash, call it again.
 * @param snapshot its file gets a second name where the file system allows that. Undefined: no snapshot is left
 */
export const replaceSnapshots = async (
  directory: string,
  snapshot: { readonly file: string; readonly meta: SnapshotPosition } | undefined,
): Promise<void> => {
  const store = storeOf(directory)
  // The directory stays, because the host may be watching it.
  await mkdir(store, { recursive: true, mode: 0o700 })
  for (const name of namesIn(store)) await rm(join(store, name), { recursive: true, force: true })
  if (snapshot !== undefined) {
    const { file, meta } = snapshot
    const target = snapshotFile(directory, meta.ID)
    await link(file, target).catch(() => copyFile(file, target))
    await mkdir(join(store, meta.ID), { mode: 0o700 })
    await writeJsonFile(snapshotMetaFile(directory, meta.ID), { ...meta, Size: bytesOf(target) })
  }
  await Promise.all([syncPath(store), syncSnapshots(directory)])
}

/** The id of a snapshot that the host makes. Its time is 0, so rqlited takes any other one of this entry for a later one. */
export const snapshotIdOf = ({ term, index }: Pick<SnapshotName, 'term' | 'index'>): string => `${term}-${index}-0`

/** Gives the snapshot of a stopped replica the name and the `meta.json` of a later entry, durably. After a crash, call it again. */
export const advanceSnapshot = async (
  directory: string,
  fromId: string,
  to: Pick<SnapshotName, 'term' | 'index'>,
): Promise<void> => {
  const [store, ID] = [storeOf(directory), snapshotIdOf(to)]
  await unlessMissing(rename(snapshotFile(directory, fromId), snapshotFile(directory, ID)))
  await unlessMissing(rename(join(store, fromId), join(store, ID)))
  const path = snapshotMetaFile(directory, ID)
  const meta = await readJsonFile(path)
  if (meta === undefined) throw new Error(`${path} cannot be read`)
  const position = { ID, Index: to.index, Term: to.term, Size: bytesOf(snapshotFile(directory, ID)) }
  await Promise.all([writeJsonFile(path, { ...meta, ...position }), syncPath(store)])
}

/** Calls `onChange` when a snapshot appears or goes, until the signal is aborted. Does nothing where the system allows no watch. */
export const watchSnapshots = (directory: string, signal: AbortSignal, onChange: () => void): void => {
  try {
    mkdirSync(storeOf(directory), { recursive: true, mode: 0o700 })
    watch(storeOf(directory), { signal, persistent: false }, (_event, name) => {
      if (name === null || snapshotNamesAmong([name]).length > 0) onChange()
    }).on('error', () => undefined)
  } catch {
    // The caller also polls.
  }
}

import { readdirSync, readFileSync, type Stats, statSync } from 'node:fs'
import { chmod, copyFile, link, mkdir, open, rename, truncate, unlink, writeFile } from 'node:fs/promises'
import { dirname, join, sep } from 'node:path'
import { replaceDurably, syncLocalPath, unlessMissing } from '@dbcluster/base'
import { absent } from './absent.js'
import { rqliteFiles } from './data-directory.js'

/** The name of rqlited's data directory, inside the replica's directory. */
const DATA = 'rqlite'

/** The paths of a replica's files. */
export interface ReplicaFiles {
  /** rqlited's data directory, with the SQLite file, the Raft log and the snapshots. */
  readonly data: string
  /** The file that describes the running rqlited process, so that a restarted node can take control of that process again. */
  readonly process: string
  /** The file that marks the replica as a member of its cluster. The node writes it when the replica first becomes ready. */
  readonly member: string
  /** The replica's state at its last planned stop. Removed before the next start. */
  readonly stopped: string
  /** The replica's state at its removal. Exists only in quarantined directories. */
  readonly removed: string
  /** The file that counts how often this replica was started. */
  readonly launch: string
  /** The file that counts how often the replica's cluster was recovered from a single replica. */
  readonly history: string
  /** A marker file that is created when a recovery is requested, and removed when the recovery is complete. */
  readonly recover: string
  /** A marker file that an interrupted snapshot leaves. The next successful snapshot removes it. */
  readonly snapshotOpen: string
  /** A marker file that exists until a new snapshot is synced to disk. It names the state to roll back to if the power fails before then. */
  readonly snapshotUnsynced: string
  /** The file that names the newest snapshot that has been synced to disk. */
  readonly snapshotSynced: string
  /** A marker file that exists while the Raft log lacks entries which the history had not released. */
  readonly unheldCut: string
  /** What the node's store has of this sleeper at least. Only a sleeper that took a delta has it. */
  readonly witness: string
  /** The folder for entries that a fold has taken from the Raft log, and that the history still needs. It travels with a copy. */
  readonly kept: string
  /** The SQLite file. rqlited rebuilds it when it starts, and when it installs a snapshot. */
  readonly database: string
  /** The write-ahead log of the SQLite file. */
  readonly wal: string
  readonly log: string
  readonly previousLog: string
}

export const replicaFiles = (directory: string): ReplicaFiles => {
  const data = join(directory, DATA)
  // Build the paths by concatenation, because this function is called often, and each `join` would normalize the whole path again.
  const folder = data.slice(0, -DATA.length)
  const { database, wal } = rqliteFiles(data)
  return {
    data,
    process: `${folder}process.json`,
    member: `${folder}member.json`,
    stopped: `${folder}stopped.json`,
    removed: `${folder}removed.json`,
    launch: `${folder}launch.json`,
    history: `${folder}history.json`,
    recover: `${folder}recover.json`,
    snapshotOpen: `${folder}snapshot.open`,
    snapshotUnsynced: `${folder}snapshot.unsynced`,
    snapshotSynced: `${folder}snapshot.synced`,
    unheldCut: `${folder}log.unheld`,
    witness: `${folder}deltas.synced`,
    kept: `${data}${sep}kept`,
    database,
    wal,
    log: `${folder}rqlited.log`,
    previousLog: `${folder}rqlited.log.1`,
  }
}

/** Creates the replica's directories with mode 0700, and sets that mode on existing ones. */
export const makeReplicaDirectories = async (files: ReplicaFiles): Promise<void> => {
  await makePrivateDirectory(dirname(files.data))
  await makePrivateDirectory(files.data)
}

/** Creates a directory with mode 0700, or sets that mode. */
export const makePrivateDirectory = async (path: string): Promise<void> => {
  const found = statOf(path)
  if (found?.isDirectory() !== true) await mkdir(path, { recursive: true, mode: 0o700 })
  else if ((found.mode & 0o777) !== 0o700) await chmod(path, 0o700)
}

/** Replaces a JSON file atomically and durably, so that a crash leaves either the old or the new content. */
export const writeJsonFile = (path: string, value: unknown): Promise<void> =>
  replaceDurably(path, `${JSON.stringify(value)}\n`, { isLocal: true })

/** Replaces a file atomically, but without a sync. The caller must be able to cope with the old text coming back after a power cut. */
export const replaceFile = async (path: string, text: string): Promise<void> => {
  const draft = `${path}.new`
  await removeIfPresent(draft) // an existing file would keep its old mode
  await writeFile(draft, text, { mode: 0o600 })
  await rename(draft, path)
}

/** Removes a file without a sync. @returns false if it was missing */
export const removeIfPresent = async (path: string): Promise<boolean> => {
  if (statSync(path, { throwIfNoEntry: false }) === undefined) return false
  return (await unlessMissing(unlink(path).then(() => true))) ?? false
}

/** Removes a file and syncs its directory, so that the file does not reappear after a crash. Ignores a missing file. */
export const removeFile = async (path: string): Promise<void> => {
  if (await removeIfPresent(path)) await syncLocalPath(dirname(path))
}

/*
 * Small reads are synchronous. A wake and a sleep need over a hundred, and a turn of the thread pool costs more than the read.
 * So does the error for a missing file.
 */

/** Undefined if the file is missing. @throws as {@link absent} does */
export const statOf = (path: string): Stats | undefined => {
  try {
    return statSync(path, { throwIfNoEntry: false })
  } catch (error) {
    return absent(error)
  }
}

/** The names in a small directory; none if it is missing. @throws Error if it cannot be read */
export const namesIn = (path: string): readonly string[] => {
  try {
    return statSync(path, { throwIfNoEntry: false })?.isDirectory() ? readdirSync(path) : []
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return []
    throw error
  }
}

/**
 * Reads a small JSON file. Returns undefined if it is missing or invalid.
 * @throws the read error if the process is out of file descriptors or memory; see {@link absent}
 */
export const readJsonFile = async (path: string): Promise<unknown> => {
  try {
    return JSON.parse(readFileSync(path, 'utf8'))
  } catch (error) {
    return absent(error)
  }
}

/** Gives a file a second name, or copies it where the file system has no hard links. */
export const linkOrCopy = (from: string, to: string): Promise<void> => link(from, to).catch(() => copyFile(from, to))

/** The size of a file; 0 if it is missing. */
export const bytesOf = (path: string): number => statOf(path)?.size ?? 0

/** Renames the log of the previous rqlited process to `rqlited.log.1`, so that the next process starts a new log. */
export const rotateLog = async (files: ReplicaFiles): Promise<void> => {
  if (bytesOf(files.log) > 0) await rename(files.log, files.previousLog).catch(() => undefined)
}

/** Empties a log that exceeds `maxBytes`. This is safe while rqlited runs, because rqlited writes in append mode. */
export const boundLog = async (files: ReplicaFiles, maxBytes: number): Promise<void> => {
  if (bytesOf(files.log) > maxBytes) await truncate(files.log, 0).catch(() => undefined)
}

const TAIL_BYTES = 8 * 1024

/** The last lines of rqlited's log. If that log is empty, uses the log of the previous rqlited process. */
export const lastLogLines = async (files: ReplicaFiles, lines: number): Promise<string> => {
  for (const path of [files.log, files.previousLog]) {
    const text = (await tailOf(path)).trim()
    if (text !== '') return text.split('\n').slice(-lines).join('\n')
  }
  return ''
}

const tailOf = async (path: string): Promise<string> => {
  try {
    const file = await open(path, 'r')
    try {
      const { size } = await file.stat()
      const length = Math.min(size, TAIL_BYTES)
      const { buffer, bytesRead } = await file.read(Buffer.alloc(length), 0, length, size - length)
      return buffer.subarray(0, bytesRead).toString('utf8')
    } finally {
      await file.close()
    }
  } catch {
    return ''
  }
}

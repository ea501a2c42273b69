import { readFileSync } from 'node:fs'
import { chmod, mkdir, open, rename, rm, stat, truncate, unlink, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { replaceDurably, syncPath } from '@dbcluster/base'
import { absent } from './absent.js'
import { rqliteFiles } from './data-directory.js'

/** The directory that rqlited is started with. */
const DATA = 'rqlite'

/** Where a replica keeps what. */
export interface ReplicaFiles {
  /** rqlited's own: SQLite file, Raft log, snapshots. */
  readonly data: string
  /** The running process, for adoption. */
  readonly process: string
  /** Written once this replica was first seen ready as a member. */
  readonly member: string
  /** How this replica stood when it was last stopped by plan; gone as soon as it may run again. */
  readonly stopped: string
  /** What a replica held when it was removed; in quarantine only. */
  readonly removed: string
  /** Which launch of this replica the directory is of. */
  readonly launch: string
  /** Which history of its cluster the directory is of: how often that was recovered from one replica alone. */
  readonly history: string
  /** A recovery that was ordered, until it is carried out. */
  readonly recover: string
  /** There while a snapshot is in progress, and after a snapshot whose success is unconfirmed. */
  readonly snapshotOpen: string
  /** There from before a snapshot until that is synced. It names the boot of the machine, and the way back. */
  readonly snapshotUnsynced: string
  /** Names the newest snapshot that is synced. */
  readonly snapshotSynced: string
  /** The SQLite file. rqlited rebuilds it when it starts, and when it installs a snapshot. */
  readonly database: string
  /** What rqlited's SQLite file will be brought up to by the next checkpoint. */
  readonly wal: string
  readonly log: string
  readonly previousLog: string
}

export const replicaFiles = (directory: string): ReplicaFiles => {
  const data = join(directory, DATA)
  // Polls call this often, and each `join` would normalize the whole path again.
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
    database,
    wal,
    log: `${folder}rqlited.log`,
    previousLog: `${folder}rqlited.log.1`,
  }
}

/** Makes the replica's directories, closed to others; those that were open are closed. */
export const makeReplicaDirectories = async (files: ReplicaFiles): Promise<void> => {
  await mkdir(files.data, { recursive: true, mode: 0o700 })
  await Promise.all([chmod(dirname(files.data), 0o700), chmod(files.data, 0o700)])
}

/** Replaces a JSON file so that a crash leaves the old one or the new one. */
export const writeJsonFile = (path: string, value: unknown): Promise<void> =>
  replaceDurably(path, `${JSON.stringify(value)}\n`)

/**
 * Replaces a file. A reader finds the old text or the new one. After a loss of power the old text may be back: use this only for what
 * nobody needs then.
 */
export const replaceFile = async (path: string, text: string): Promise<void> => {
  const draft = `${path}.new`
  await rm(draft, { force: true }) // its mode is ours, whatever was there
  await writeFile(draft, text, { mode: 0o600 })
  await rename(draft, path)
}

/** Removes a file for good: it does not come back after a crash. A missing file is no error. */
export const removeFile = async (path: string): Promise<void> => {
  try {
    await unlink(path)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return
    throw error
  }
  await syncPath(dirname(path))
}

/**
 * The content of a small JSON file; undefined when it is missing or not JSON. A start reads a dozen of them. Through the thread pool,
 * each read would wait four times for a processor, which many starts at once keep busy.
 * @throws as {@link absent} does
 */
export const readJsonFile = async (path: string): Promise<unknown> => {
  try {
    return JSON.parse(readFileSync(path, 'utf8'))
  } catch (error) {
    return absent(error)
  }
}

/** The size of a file; 0 if it is missing. */
export const bytesOf = async (path: string): Promise<number> => (await stat(path).catch(() => undefined))?.size ?? 0

/** Keeps the last run's log as `rqlited.log.1` and starts a new log. */
export const rotateLog = async (files: ReplicaFiles): Promise<void> => {
  await rename(files.log, files.previousLog).catch(() => undefined)
}

/** Empties a log that has outgrown its bound while rqlited writes; it appends, so it goes on at the start. */
export const boundLog = async (files: ReplicaFiles, maxBytes: number): Promise<void> => {
  if ((await bytesOf(files.log)) > maxBytes) await truncate(files.log, 0).catch(() => undefined)
}

const TAIL_BYTES = 8 * 1024

/** rqlited's last words: the last lines of its log, of this run or else of the one before. */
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

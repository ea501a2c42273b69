import type { StoreRequests } from '@dbcluster/protocol'
import { runAhead } from './fetch-ahead.js'

/** One thing in a store. */
export interface StoredEntry {
  readonly key: string
  readonly bytes: number
}

/** Old versions that a store has refused to erase. */
export interface KeptVersions {
  readonly count: number
  /** What it said about the first one. */
  readonly reason?: string | undefined
}

/**
 * The storage for backups, the same for all nodes. Keys are like paths: parts of letters, digits, `.`, `_` and `-`,
 * joined by `/`. Every method fails with `BACKUP_STORE_FAILED` when the store does not answer, or refuses.
 */
export interface BackupStore {
  /** What people call it: a directory, or `s3://bucket/prefix`. */
  readonly place: string
  /** What it has sent so far, with all repetitions. Absent: requests to it have no price. */
  readonly requests?: StoreRequests | undefined
  /**
   * Stores all of the content, or nothing: an entry is listed once it is complete and durable. An entry with the same key
   * is replaced. The content has one byte at least.
   */
  put(key: string, content: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<void>
  /** The content, piece by piece. @throws DbClusterError `BACKUP_NOT_FOUND` where there is no such entry */
  get(key: string, signal: AbortSignal): AsyncIterable<Uint8Array>
  /** All entries below a folder, sorted by key; none where there is no such folder. */
  list(folder: string, signal: AbortSignal): Promise<readonly StoredEntry[]>
  /** The keys of the same entries, for a store in which each size costs a call. */
  listKeys?(folder: string, signal: AbortSignal): Promise<readonly string[]>
  /** The names of the folders in a folder, in any order. Without this method, callers list all entries. */
  folders?(folder: string, signal: AbortSignal): Promise<readonly string[]>
  /** An entry that is not there is no error. */
  delete(key: string, signal: AbortSignal): Promise<void>
  /** The same for many entries, in few requests. Without this method, callers delete each one. */
  deleteAll?(keys: readonly string[], signal: AbortSignal): Promise<void>
  /** Erases the old versions of entries below a folder that were deleted or replaced before a time (Unix, in milliseconds). @default it keeps none */
  eraseDeleted?(folder: string, beforeMs: number, signal: AbortSignal): Promise<KeptVersions>
}

/** The names of the folders in a folder of any store. */
export const foldersIn = async (store: BackupStore, folder: string, signal: AbortSignal): Promise<readonly string[]> =>
  store.folders?.(folder, signal) ?? foldersOf(await keysIn(store, folder, signal), `${folder}/`)

/** The sorted keys below a folder of any store. */
export const keysIn = async (store: BackupStore, folder: string, signal: AbortSignal): Promise<readonly string[]> =>
  store.listKeys?.(folder, signal) ?? (await store.list(folder, signal)).map(({ key }) => key)

/** Deletes entries of any store, about in their order. */
export const deleteAllIn = (store: BackupStore, keys: readonly string[], signal: AbortSignal): Promise<void> =>
  store.deleteAll?.(keys, signal) ?? runAhead(keys, (key) => store.delete(key, signal))

/** The first folder behind the prefix in each of these keys, each name once. */
export const foldersOf = (keys: readonly string[], prefix: string): readonly string[] => [
  ...new Set(keys.flatMap((key) => /^([^/]+)\//.exec(key.slice(prefix.length))?.[1] ?? [])),
]

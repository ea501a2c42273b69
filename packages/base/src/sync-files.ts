import fs, { closeSync, openSync } from 'node:fs'
import { open, rename, writeFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import { promisify } from 'node:util'

/** Settings of {@link replaceDurably}. */
export interface ReplaceInit {
  /** Permissions of a new draft, which the file then has. @default 0o600 */
  readonly mode?: number
  /**
   * A free path for the draft, on the same file system. Writers that may run at the same time each need their own.
   * @default `<path>.new`, which is overwritten if a crash has left it
   */
  readonly draft?: string
  /** Whether the file is on a local disk, as for {@link syncLocalPath}. @default false */
  readonly isLocal?: boolean
}

/** Syncs the content of a file, or the names in a directory. A new name is on disk only after its directory is synced. */
export const syncPath = async (path: string): Promise<void> => {
  const handle = await open(path, 'r')
  try {
    await handle.sync()
  } finally {
    await handle.close()
  }
}

/** Like {@link syncPath}, for a local disk. Only the sync goes through the thread pool, which costs more than opening a cached file. */
export const syncLocalPath = async (path: string): Promise<void> => {
  const file = openSync(path, 'r')
  await promisify(fs.fsync)(file).finally(() => closeSync(file))
}

/**
 * Replaces a file: writes a draft, syncs it and renames it. A reader finds the old content or the new, never a part. The new content
 * survives a power cut once the promise has resolved. A failure may leave the draft behind.
 */
export const replaceDurably = async (
  path: string,
  content: string | Uint8Array,
  { mode = 0o600, draft, isLocal = false }: ReplaceInit = {},
): Promise<void> => {
  const written = draft ?? `${path}.new`
  await writeFile(written, content, { flag: draft === undefined ? 'w' : 'wx', mode, flush: true })
  await rename(written, path)
  await (isLocal ? syncLocalPath : syncPath)(dirname(path))
}

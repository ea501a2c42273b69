import { randomBytes } from 'node:crypto'
import { type FileHandle, mkdir, open, readdir, rename, rm, rmdir, stat } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { syncPath } from '@dbcluster/base'
import { DbClusterError } from '@dbcluster/protocol'
import type { BackupStore, StoredEntry } from './backup-store.js'
import { OneAtATime } from './one-at-a-time.js'
import { entryNotFound, storeFailed } from './store-errors.js'
import { withinLimit } from './within-limit.js'

/** Files that are being written. No backup is named like this. */
const INCOMING = '.incoming'
/** What a process that was killed left there goes after this time: no upload lasts so long. */
const ABANDONED_MS = 86_400_000
const SWEEP_EVERY_MS = 3_600_000
const MOVE_ATTEMPTS = 5
/** Most entries are small, and large buffers make V8 collect garbage often. */
const READ_BYTES = { first: 16 * 1024, later: 1024 * 1024 } as const
/** So much is written before it is made durable: a whole file at once takes longer than one call may. */
const SYNC_EVERY_BYTES = 16 * 1024 * 1024

/**
 * Backups in a directory: shared by all nodes, or local to one node. A file is written under a temporary name, made
 * durable and then renamed, which is atomic on NFS too.
 */
export class DirectoryStore implements BackupStore {
  readonly place: string
  readonly #calls = new OneAtATime()
  #sweptAtMs = Number.NEGATIVE_INFINITY

  /** @param directory absolute; it must exist, because a share that is not mounted looks like a missing directory */
  constructor(directory: string) {
    this.place = directory
  }

  async put(key: string, content: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<void> {
    const call = this.#caller(`write ${key}`, signal)
    const temporary = join(this.place, INCOMING, randomBytes(8).toString('hex'))
    const file = await call(() => this.#create(temporary))
    try {
      try {
        await writeAll(file, content, call)
      } finally {
        await call(() => file.close())
      }
      const path = join(this.place, key)
      await call(() => moveInto(temporary, path))
      await call(() => syncPath(dirname(path)))
    } catch (error) {
      await call(() => rm(temporary, { force: true })).catch(() => undefined)
      throw error
    }
  }

  async *get(key: string, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    const call = this.#caller(`read ${key}`, signal)
    const file = await call(async () => {
      return await open(join(this.place, key)).catch((cause: NodeJS.ErrnoException) => {
        throw cause.code === 'ENOENT' ? entryNotFound(key, this.place) : cause
      })
    })
    try {
      for (let size: number = READ_BYTES.first; ; ) {
        const { bytesRead, buffer } = await call(() => file.read({ buffer: Buffer.allocUnsafe(size) }))
        if (bytesRead === 0) return
        if (bytesRead === size) size = READ_BYTES.later
        yield buffer.subarray(0, bytesRead)
      }
    } finally {
      await call(() => file.close())
    }
  }

  async list(folder: string, signal: AbortSignal): Promise<readonly StoredEntry[]> {
    const call = this.#caller(`list ${folder || 'its entries'}`, signal)
    const entries: StoredEntry[] = []
    for (const key of await this.listKeys(folder, signal)) {
      // It may have been deleted since it was listed.
      const found = await call(() => stat(join(this.place, key)).catch(noneIfMissing))
      if ('size' in found) entries.push({ key, bytes: found.size })
    }
    return entries
  }

  async listKeys(folder: string, signal: AbortSignal): Promise<readonly string[]> {
    const call = this.#caller(`list ${folder || 'its entries'}`, signal)
    await call(() => this.#checkPresent())
    const keys: string[] = []
    const walk = async (below: string): Promise<void> => {
      const inFolder = await call(() => readdir(join(this.place, below), { withFileTypes: true }).catch(noneIfMissing))
      for (const entry of inFolder) {
        const key = below === '' ? entry.name : `${below}/${entry.name}`
        if (entry.name.startsWith('.')) continue
        if (entry.isDirectory()) await walk(key)
        if (entry.isFile()) keys.push(key)
      }
    }
    await walk(folder)
    return keys.sort()
  }

  async folders(folder: string, signal: AbortSignal): Promise<readonly string[]> {
    const call = this.#caller(`list ${folder}`, signal)
    await call(() => this.#checkPresent())
    const entries = await call(() => readdir(join(this.place, folder), { withFileTypes: true }).catch(noneIfMissing))
    return entries.filter((entry) => entry.isDirectory() && !entry.name.startsWith('.')).map(({ name }) => name)
  }

  async delete(key: string, signal: AbortSignal): Promise<void> {
    const call = this.#caller(`delete ${key}`, signal)
    const path = join(this.place, key)
    await call(() => rm(path, { force: true }))
    // A history leaves a folder behind for every 10,000 entries. This fails unless the folder is empty.
    if (key.includes('/')) await call(() => rmdir(dirname(path)).catch(() => undefined))
  }

  /** Bounds each call to the file system, and says what was tried when it fails. */
  #caller(tried: string, signal: AbortSignal): Call {
    return async (call) => {
      try {
        return await withinLimit(signal, (ending) => this.#calls.run(call, ending))
      } catch (cause) {
        if (signal.aborted) throw signal.reason
        throw storeFailed({ tried, place: this.place, cause })
      }
    }
  }

  async #create(temporary: string): Promise<FileHandle> {
    await this.#checkPresent()
    const incoming = dirname(temporary)
    await mkdir(incoming, { recursive: true, mode: 0o700 })
    if (performance.now() - this.#sweptAtMs >= SWEEP_EVERY_MS) await this.#sweep(incoming)
    return open(temporary, 'wx', 0o600)
  }

  async #sweep(incoming: string): Promise<void> {
    // The file server has dated the last change of the folder. Its clock must agree that a file is old.
    const nowMs = Math.min(Date.now(), (await stat(incoming)).mtimeMs)
    for (const name of await readdir(incoming)) {
      const { mtimeMs } = await stat(join(incoming, name)).catch(() => ({ mtimeMs: nowMs }))
      if (nowMs - mtimeMs > ABANDONED_MS) await rm(join(incoming, name), { force: true })
    }
    this.#sweptAtMs = performance.now()
  }

  async #checkPresent(): Promise<void> {
    const isPresent = await stat(this.place).then(
      (found) => found.isDirectory(),
      () => false,
    )
    if (isPresent) return
    throw new DbClusterError('BACKUP_STORE_FAILED', `there is no directory ${this.place} for backups`, {
      hint: 'mount or create it, for the user that runs the node; a node never creates it itself',
      details: { place: this.place },
    })
  }
}

type Call = <T>(call: () => Promise<T>) => Promise<T>

const writeAll = async (file: FileHandle, content: AsyncIterable<Uint8Array>, call: Call): Promise<void> => {
  let unsynced = 0
  for await (const chunk of content) {
    await call(() => file.writeFile(chunk))
    unsynced += chunk.length
    if (unsynced < SYNC_EVERY_BYTES) continue
    await call(() => file.datasync())
    unsynced = 0
  }
  await call(() => file.sync())
}

/** Another node may remove the folder as an empty one, just after it was created. */
const moveInto = async (from: string, to: string, attempts = MOVE_ATTEMPTS): Promise<void> => {
  try {
    await mkdir(dirname(to), { recursive: true, mode: 0o700 })
    await rename(from, to)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT' || attempts === 1) throw error
    await moveInto(from, to, attempts - 1)
  }
}

const noneIfMissing = (cause: NodeJS.ErrnoException): [] => {
  if (cause.code === 'ENOENT') return []
  throw cause
}

import { createHash } from 'node:crypto'
import { type FileHandle, open } from 'node:fs/promises'
import { dirname } from 'node:path'
import { DbClusterError, LIMITS } from '@dbcluster/protocol'
import { checkFreeSpace, checkImportSize } from '@dbcluster/replica'

/** A file that is uploaded in parts. The parts may arrive in any order, and more than once. */
export class Upload {
  readonly #path: string
  readonly #maxBytes: number
  readonly #handle: Promise<FileHandle>
  /** The hash of each part, by offset. The hashes detect a caller that sends two different files under one job id. */
  readonly #hashes = new Map<number, string>()
  readonly #received = new Set<number>()
  #bytes = 0
  /** The highest offset of any part. */
  #lastAt = 0
  /** The size of the file. Undefined until the last part has arrived. */
  #size: number | undefined
  #onComplete: (path: string) => void = () => undefined

  constructor(path: string, maxBytes: number) {
    this.#path = path
    this.#maxBytes = maxBytes
    this.#handle = open(path, 'wx', 0o600)
    this.#handle.catch(() => undefined) // each write reports the error
  }

  /** Resolves with the path when the whole file has arrived. @throws the signal's reason if the signal aborts */
  complete(signal: AbortSignal): Promise<string> {
    return new Promise((resolve, reject) => {
      signal.throwIfAborted()
      this.#onComplete = resolve
      signal.addEventListener('abort', () => reject(signal.reason as Error), { once: true })
    })
  }

  /** Stores one part of the file at byte offset `at`. @throws DbClusterError `INVALID_REQUEST`, `REQUEST_TOO_LARGE`, `DISK_FULL`, `CONFLICT` */
  async write(at: number, bytes: Uint8Array): Promise<void> {
    if (at % LIMITS.partBytes !== 0 || !(bytes instanceof Uint8Array) || bytes.length > LIMITS.partBytes) {
      throw new DbClusterError('INVALID_REQUEST', `a part that begins at byte ${at} is not one of this file`, {
        hint: `send parts of ${LIMITS.partBytes} bytes; the last one is shorter`,
      })
    }
    checkImportSize(at + bytes.length, this.#maxBytes)
    const hash = createHash('sha256').update(bytes).digest('base64')
    if (hash !== (this.#hashes.get(at) ?? hash))
      throw new DbClusterError('CONFLICT', `this import has other bytes from byte ${at} on already`, {
        hint: 'choose a new id for each file',
      })
    if (bytes.length < LIMITS.partBytes) this.#size ??= at + bytes.length
    this.#lastAt = Math.max(this.#lastAt, at)
    if (this.#size !== undefined && this.#lastAt > this.#size)
      throw new DbClusterError(
        'INVALID_REQUEST',
        `the file ends at byte ${this.#size}, but has a part at byte ${this.#lastAt}`,
        {
          hint: `begin a new import, and give each part but the last ${LIMITS.partBytes} bytes`,
        },
      )
    this.#hashes.set(at, hash)
    if (this.#received.has(at)) return
    await checkFreeSpace(dirname(this.#path), bytes.length)
    const handle = await this.#handle
    // Loop until all bytes are written. When the disk fills up, one write succeeds partly, and only the next write reports the error.
    for (let done = 0; done < bytes.length; )
      done += (await handle.write(bytes, done, bytes.length - done, at + done)).bytesWritten
    if (this.#received.has(at)) return
    this.#received.add(at)
    this.#bytes += bytes.length
    if (this.#bytes === this.#size) this.#onComplete(this.#path)
  }

  async close(): Promise<void> {
    await this.#handle.then(
      (handle) => handle.close(),
      () => undefined,
    )
  }
}

import { statSync } from 'node:fs'
import {
  checksumOfPages,
  isUnreadable,
  LruMap,
  type PageSums,
  readPageSums,
  sumPages,
  sumPagesNow,
  UNLISTED_MAX_BYTES,
  writePageSums,
} from '@dbcluster/base'
import { ReadFailure } from './read-failure.js'
import { hasFrames } from './sleeper-wal.js'
import type { DatabaseFile } from './types.js'

/** The page sums that a process remembers. They take 4 bytes for each page. */
const SUMS_MAX = { files: 50_000, bytes: 64 * 1024 * 1024 } as const
const PASSES_MAX = 1_000
/** A pass counts for further opens for this multiple of its duration. So a file that is opened often spends a twentieth of its time on them. */
const PASS_HOLDS_FACTOR = 20

/** A file with a checksum. */
export type SleepingFile = DatabaseFile & { readonly checksum: number }

/** One reading of a whole file. */
interface Pass {
  /** The checksum that the file must have, and its {@link stampOf} before the pass. */
  readonly version: string
  readonly stop: AbortController
  readonly ended: Promise<void>
  untilMs: number
}

export const isSleeping = (file: DatabaseFile): file is SleepingFile => file.checksum !== undefined

/** What the calling process knows of the files of sleepers: the checksums of their pages, and which files it has read whole. */
export class SleepingFiles {
  readonly #sums = new LruMap<PageSums & { readonly checksum: number }>(SUMS_MAX.files, {
    size: { max: SUMS_MAX.bytes, of: ({ sums }) => sums.buffer.byteLength },
  })
  readonly #passes = new LruMap<Pass>(PASSES_MAX, { onEvict: stop })

  /**
   * The checksums of a file's pages: from memory, from its list, or from the file if that is small.
   * @param mayBlock whether a large file is read too
   * @returns undefined if the file is large, and has no list yet. {@link verify} gives it one
   * @throws ReadFailure `damaged`, `unavailable`
   */
  sumsOf(file: SleepingFile, mayBlock = false): PageSums | undefined {
    const { path, checksum } = file
    const known = this.#sums.get(path)
    if (known?.checksum === checksum) return known
    const isSmall = stampOf(path).bytes <= UNLISTED_MAX_BYTES
    const found =
      (isSmall ? undefined : readPageSums(path, checksum)) ?? (isSmall || mayBlock ? verifyNow(file) : undefined)
    if (found !== undefined) this.#sums.set(path, { checksum, ...found })
    return found
  }

  /**
   * Reads a whole file, and does not block this process. Callers share a pass, and it outlasts them: a retry after a timeout finds it done.
   * @param isOpen whether a reader process has the file open. The last pass then counts for as long as nothing writes the file
   * @throws ReadFailure `damaged`, `unavailable`; `moved` after {@link release}
   */
  async verify(file: SleepingFile, isOpen = false): Promise<void> {
    const version = `${file.checksum} ${stampOf(file.path).stamp}`
    let pass = this.#passes.get(file.path)
    if (pass?.version !== version || !(isOpen || performance.now() < pass.untilMs)) pass = this.#begin(file, version)
    await pass.ended
    pass.stop.signal.throwIfAborted()
  }

  /** Forgets a file, or all files. */
  release(path?: string): void {
    for (const one of path === undefined ? [...this.#passes.keys()] : [path]) {
      this.#endPass(one)
      this.#sums.delete(one)
    }
  }

  #begin(file: SleepingFile, version: string): Pass {
    const [{ path, checksum }, beganMs, stop] = [file, performance.now(), new AbortController()]
    const run = async (): Promise<void> => {
      try {
        const found = matching(file, await sumPages(path, stop.signal))
        stop.signal.throwIfAborted()
        pass.untilMs = performance.now() + PASS_HOLDS_FACTOR * (performance.now() - beganMs)
        this.#sums.set(path, { checksum, ...found })
        if (readPageSums(path, checksum) === undefined) writePageSums(path, found)
      } catch (error) {
        if (this.#passes.peek(path) === pass) this.#passes.delete(path)
        throw failureOf(path, error)
      }
    }
    this.#endPass(path)
    const pass: Pass = { version, stop, untilMs: Number.POSITIVE_INFINITY, ended: Promise.resolve().then(run) }
    this.#passes.set(path, pass)
    return pass
  }

  #endPass(path: string): void {
    const pass = this.#passes.peek(path)
    this.#passes.delete(path)
    if (pass !== undefined) stop(pass, path)
  }
}

const stop = (pass: Pass, path: string): void => pass.stop.abort(new ReadFailure('moved', `${path} is being closed`))

/** Reads a whole file, and blocks this process. @throws ReadFailure `damaged`, `unavailable` */
export const verifyNow = (file: SleepingFile): PageSums => {
  try {
    return matching(file, sumPagesNow(file.path))
  } catch (error) {
    throw failureOf(file.path, error)
  }
}

/**
 * Reads the frames of a sleeper's state, and blocks this process.
 * @param verified an earlier result for these frames. They are not read again unless the log has changed
 * @returns the {@link stampOf} its log from before
 * @throws ReadFailure `damaged`, `unavailable`
 */
export const verifyFrames = ({ path, frames = 0 }: DatabaseFile, verified?: string): string => {
  try {
    const { stamp } = stampOf(`${path}-wal`)
    if (stamp === verified || hasFrames(path, frames)) return stamp
    throw mismatch(`${path}-wal`)
  } catch (error) {
    throw failureOf(path, error)
  }
}

/** The size of a sleeper's file, and a text that changes with each write to it. @throws ReadFailure `damaged`, `unavailable` */
export const stampOf = (path: string): { readonly bytes: number; readonly stamp: string } => {
  try {
    const { ino, size, ctimeMs } = statSync(path)
    return { bytes: size, stamp: `${ino} ${size} ${ctimeMs}` }
  } catch (error) {
    throw failureOf(path, error)
  }
}

/** The failure of a read that has met damage in a sleeper's file. */
export const mismatch = (path: string): ReadFailure => new ReadFailure('damaged', `${path} does not match its checksum`)

const matching = ({ path, checksum }: SleepingFile, found: PageSums | undefined): PageSums => {
  if (found === undefined || checksumOfPages(found) !== checksum) throw mismatch(path)
  return found
}

const failureOf = (path: string, error: unknown): ReadFailure => {
  if (error instanceof ReadFailure) return error
  return isUnreadable(error) ? mismatch(path) : new ReadFailure('unavailable', String(error))
}

import { closeSync, openSync } from 'node:fs'
import { type FrameIndex, indexFrames, isUnreadable, readOwnWal, readSoundPage } from '@dbcluster/base'

/** The first frames of a sleeper's write-ahead log. Its node may append to it at any time. Methods throw the system's errors. */
export class SleeperWal {
  readonly #path: string
  #descriptor: number | undefined
  #index: FrameIndex | undefined

  /** It has no frames before {@link moveTo}. @param path of the main file */
  constructor(path: string) {
    this.#path = `${path}-wal`
  }

  /** Undefined without frames. */
  get index(): Readonly<FrameIndex> | undefined {
    return this.#index
  }

  /** Reads the frames that it lacks, or all of them for an earlier state. @returns false unless so many sound frames end with a commit */
  moveTo(frames: number): boolean {
    if (this.#advance(frames)) return true
    this.close()
    if (frames === 0) return true
    this.#descriptor = openSync(this.#path, 'r')
    this.#index = readOwnWal(this.#descriptor)
    return this.#advance(frames)
  }

  /** Fills `target` with a page, or with its beginning. @returns whether its frame is sound; undefined if it has no frame */
  readPage(page: number, target: Uint8Array): boolean | undefined {
    return this.#index && readSoundPage(this.#descriptor as number, this.#index, { page, target })
  }

  /** Drops its frames. Idempotent. */
  close(): void {
    if (this.#descriptor !== undefined) closeSync(this.#descriptor)
    this.#descriptor = undefined
    this.#index = undefined
  }

  #advance(frames: number): boolean {
    return this.#index !== undefined && indexFrames(this.#descriptor as number, this.#index, { frames })
  }
}

/** Whether the log of a sleeper has so many sound frames. It reads them all. @throws the system's error, unless it is a fault of the file */
export const hasFrames = (path: string, frames: number): boolean => {
  const wal = new SleeperWal(path)
  try {
    return wal.moveTo(frames)
  } catch (error) {
    if (isUnreadable(error)) return false
    throw error
  } finally {
    wal.close()
  }
}

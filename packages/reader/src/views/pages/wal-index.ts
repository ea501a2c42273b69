import { readSync } from 'node:fs'
import { ViewFailure } from '../view-failure.js'

/*
 * SQLite's index of its write-ahead log is the file `-shm` (https://sqlite.org/walformat.html). It consists of 32-bit words in the
 * machine's byte order. A writer publishes a commit there only after it has written all frames, so readers need no checksums.
 */
const WORD_BYTES = 4
/** The header stands there twice. The copies differ while a writer changes them. */
const HEADER_WORDS = 12
const WORD = { version: 0, commits: 2, frames: 4, pages: 5, salts: 8, backfilled: 24, firstFrame: 34 } as const
const VERSION = 3_007_000
/** Each block has this many page numbers, and then a hash table of the same size. */
const BLOCK_WORDS = 4_096
const TRIES_MAX = 100

/** The committed part of a write-ahead log. */
export interface LogState {
  /** Counts the transactions, also across checkpoints. */
  readonly commits: number
  /** 0 if the main file has them all. */
  readonly frames: number
  /** The size of the database after those frames. */
  readonly pages: number
  /** In hexadecimal. They change when the log starts over, and each frame repeats them. */
  readonly salts: string
}

export const EMPTY_LOG: LogState = { commits: 0, frames: 0, pages: 0, salts: '' }

/** @param index a descriptor of the `-shm` file. @throws ViewFailure `moved` while SQLite rebuilds the index */
export const readLogState = (index: number): LogState => {
  for (let tries = 0; tries < TRIES_MAX; tries += 1) {
    const words = wordsAt(index, 0, WORD.firstFrame)
    const isWhole = words.subarray(0, HEADER_WORDS).every((word, at) => word === words[HEADER_WORDS + at])
    if (!isWhole || words[WORD.version] !== VERSION) continue
    const [commits = 0, frames = 0, pages = 0] = [words[WORD.commits], words[WORD.frames], words[WORD.pages]]
    const salts = Buffer.from(words.buffer, WORD.salts * WORD_BYTES, 2 * WORD_BYTES).toString('hex')
    return { commits, frames: words[WORD.backfilled] === frames ? 0 : frames, pages, salts }
  }
  throw rebuilding()
}

/** The newest of the first `count` frames for each page number. Frames count from 0. @throws ViewFailure `moved` */
export const readFrames = (index: number, count: number): ReadonlyMap<number, number> => {
  const frames = new Map<number, number>()
  for (let block = 0, frame = 0; frame < count; block += 1) {
    const skipped = block === 0 ? WORD.firstFrame : 0
    const length = Math.min(BLOCK_WORDS - skipped, count - frame)
    for (const page of wordsAt(index, 2 * BLOCK_WORDS * block + skipped, length)) frames.set(page, frame++)
  }
  if (frames.has(0)) throw rebuilding()
  return frames
}

const wordsAt = (descriptor: number, first: number, count: number): Uint32Array => {
  const words = new Uint32Array(count)
  readSync(descriptor, words, 0, words.byteLength, first * WORD_BYTES)
  return words
}

const rebuilding = (): ViewFailure => new ViewFailure('moved', 'SQLite is rebuilding the index of its write-ahead log')

import { readSync } from 'node:fs'

/*
 * SQLite's index of its write-ahead log is the file `-shm` (https://sqlite.org/walformat.html). It consists of 32-bit words in the
 * machine's byte order. A writer publishes a commit there only after it has written all frames, so readers need no checksums.
 */
const WORD_BYTES = 4
/** The header stands there twice. The copies differ while a writer changes them. */
const HEADER_WORDS = 12
const WORD = { version: 0, commits: 2, frames: 4, pages: 5, salts: 8, copied: 24, copying: 32, firstFrame: 34 } as const
const VERSION = 3_007_000
/** Each block has this many page numbers, and then a hash table of the same size. */
const BLOCK_WORDS = 4_096
const TRIES_MAX = 100

/** The committed part of a write-ahead log. */
export interface WalIndex {
  /** Counts the transactions, also across checkpoints. */
  readonly commits: number
  readonly frames: number
  /** The size of the database after those frames. */
  readonly pages: number
  /** In hexadecimal. They change when the log starts over, and each frame repeats them. */
  readonly salts: string
  /** The frames that checkpoints have copied into the main file. */
  readonly copied: number
  /** The frames that a checkpoint has begun to copy. SQLite stores this before it writes the first page. */
  readonly copying: number
}

/** Scratch memory. Reads of a leader's file call {@link readWalIndex} each time. */
const words = new Uint32Array(WORD.firstFrame)
const bytes = Buffer.from(words.buffer)

/** @param index a descriptor of the `-shm` file. @returns undefined while SQLite rebuilds the index */
export const readWalIndex = (index: number): WalIndex | undefined => {
  for (let tries = 0; tries < TRIES_MAX; tries += 1) {
    if (readSync(index, bytes, 0, bytes.length, 0) < bytes.length || !isWhole()) continue
    return {
      commits: words[WORD.commits] as number,
      frames: words[WORD.frames] as number,
      pages: words[WORD.pages] as number,
      salts: bytes.toString('hex', WORD.salts * WORD_BYTES, (WORD.salts + 2) * WORD_BYTES),
      copied: words[WORD.copied] as number,
      copying: words[WORD.copying] as number,
    }
  }
  return undefined
}

const isWhole = (): boolean => {
  for (let at = 0; at < HEADER_WORDS; at += 1) if (words[at] !== words[HEADER_WORDS + at]) return false
  return words[WORD.version] === VERSION
}

/**
 * Adds frames to a map from each page number to its newest frame. Frames count from 0, and `to` is left out.
 * @returns false while SQLite rebuilds the index
 */
export const addFrames = (index: number, { from, to }: FrameRange, frames: Map<number, number>): boolean => {
  for (let frame = from; frame < to; ) {
    const block = Math.floor((WORD.firstFrame + frame) / BLOCK_WORDS)
    const first = (WORD.firstFrame + frame) % BLOCK_WORDS
    const pages = new Uint32Array(Math.min(BLOCK_WORDS - first, to - frame))
    readSync(index, pages, 0, pages.byteLength, (2 * BLOCK_WORDS * block + first) * WORD_BYTES)
    for (const page of pages) frames.set(page, frame++)
  }
  return !frames.has(0)
}

interface FrameRange {
  readonly from: number
  readonly to: number
}

import { writeFrame } from '@dbcluster/base'
import { SYNC_FRAME_BYTES, SYNC_PAGE_BYTES, SYNC_PART_PAGES } from '@dbcluster/protocol'
import { type Place, readPages } from './page-files.js'

/** One frame of libSQL's protocol. */
export interface Frame {
  readonly page: number
  /** If the frame ends a transaction, the size of the database in pages. Otherwise 0. */
  readonly commits: number
  /** Undefined for a filler. */
  readonly place: Place | undefined
}

interface Transaction {
  readonly pages: readonly number[]
  /** Of the database afterwards, in pages. */
  readonly size: number
  readonly firstFrame: number
  readonly firstSlot: number
}

/** A generation without its path, as JSON. */
export interface SavedGeneration extends Pick<Generation, 'number' | 'baseSize' | 'beganAtMs'> {
  readonly transactions: readonly Pick<Transaction, 'pages' | 'size'>[]
}

/** The frames of a transaction with so many pages. Fillers make their number even (SPEC.md, S6). */
export const framesFor = (pages: number): number => Math.max(2, pages + (pages % 2))

/** The transactions of one generation. Its file has only their pages. */
export class Generation {
  readonly number: number
  readonly path: string
  /** The size of the database when it began, in pages. */
  readonly baseSize: number
  readonly beganAtMs: number
  readonly #transactions: Transaction[] = []
  #frames = 0
  #slots = 0

  constructor(init: Pick<Generation, 'number' | 'path' | 'baseSize' | 'beganAtMs'>) {
    this.number = init.number
    this.path = init.path
    this.baseSize = init.baseSize
    this.beganAtMs = init.beganAtMs
  }

  get frames(): number {
    return this.#frames
  }

  get bytes(): number {
    return this.#slots * SYNC_PAGE_BYTES
  }

  get saved(): SavedGeneration {
    const { number, baseSize, beganAtMs } = this
    return { number, baseSize, beganAtMs, transactions: this.#transactions.map(({ pages, size }) => ({ pages, size })) }
  }

  /** Adds a transaction whose pages were appended to the file. */
  add(pages: readonly number[], size: number): void {
    this.#transactions.push({ pages, size, firstFrame: this.#frames, firstSlot: this.#slots })
    this.#frames += framesFor(pages.length)
    this.#slots += pages.length
  }

  /** Frames count from 0. A filler is a page beyond the end of the database, which SQLite ignores. */
  frame(index: number): Frame {
    const { pages, size, firstFrame, firstSlot } = this.#transactions.findLast(
      (one) => one.firstFrame <= index,
    ) as Transaction
    const at = index - firstFrame
    return {
      page: pages[at] ?? size + 1 + at - pages.length,
      commits: at === framesFor(pages.length) - 1 ? size : 0,
      place: at < pages.length ? { path: this.path, slot: firstSlot + at } : undefined,
    }
  }

  /** The newest version of each page from `first` to `last` that it has changed. */
  changes(first: number, last: number): ReadonlyMap<number, Place> {
    const places = new Map<number, Place>()
    for (const { pages, firstSlot } of this.#transactions)
      pages.forEach((page, at) => {
        if (page >= first && page <= last) places.set(page, { path: this.path, slot: firstSlot + at })
      })
    return places
  }
}

/** The indexes of the part that begins at `from`. */
export const partOf = (from: number, end: number): readonly number[] =>
  Array.from({ length: Math.min(SYNC_PART_PAGES, end - from) }, (_, at) => from + at)

/** Reads frames as a client gets them. */
export const readFrames = async (frames: readonly Frame[]): Promise<Buffer> => {
  const pages = await readPages(frames.map(({ place }) => place))
  const bytes = Buffer.alloc(frames.length * SYNC_FRAME_BYTES)
  for (const [at, { page, commits }] of frames.entries()) {
    const frame = bytes.subarray(at * SYNC_FRAME_BYTES, (at + 1) * SYNC_FRAME_BYTES)
    writeFrame(
      frame,
      { page, pagesAfterCommit: commits },
      pages.subarray(at * SYNC_PAGE_BYTES, (at + 1) * SYNC_PAGE_BYTES),
    )
  }
  return bytes
}

/*
 * A log that dbcluster writes itself, for a database that no SQLite writes. It only grows, and it has no shared index. SQLite reads it
 * like any other log. A commit can carry a note, in frames of a page that no database has.
 */
import { ftruncateSync, readSync, writeSync } from 'node:fs'
import { isSameSum, sumAt, sumOfFrame, sumOfHeader, type WalSum } from './checksum.js'
import { FRAME_HEADER, parseFrame, WAL_HEADER, walBytes, writeFrame } from './frames.js'

/** The magic number for little-endian sums, and the version of the format. */
const FORMAT = [0x377f0682, 3_007_000] as const
/** It stands where SQLite counts its checkpoints. */
const OWN_MARK = { at: 12, value: 0xdbc1_0001 } as const
/** SQLite never reads or checkpoints a page beyond the size of the database. */
const NOTE_PAGE = 0xffff_fffe
const NOTE_LENGTH_BYTES = 4
const READ_BYTES = 256 * 1024

/** The first frames of a log, up to the end of a commit. {@link indexFrames} and {@link appendCommit} advance it in place. */
export interface FrameIndex {
  readonly pageBytes: number
  /** 16 hexadecimal digits. */
  readonly salts: string
  frames: number
  commits: number
  /** The size of the database after those frames; 0 without frames. */
  pages: number
  sum: WalSum
  /** The newest frame of each page, counted from 0. It may have pages beyond the size of the database. */
  readonly newest: Map<number, number>
}

/** One transaction. It needs a page or a note. */
export interface WalCommit {
  /** The size of the database afterwards. */
  readonly pages: number
  readonly changed: readonly { readonly page: number; readonly content: Uint8Array }[]
  readonly note?: Uint8Array | undefined
}

/** The index of a log without frames. Its header is written with the first commit, because SQLite deletes a log without frames. */
export const emptyFrameIndex = (pageBytes: number, salts: string): FrameIndex => {
  const sum = sumOfHeader(headerOf({ pageBytes, salts }))
  return { pageBytes, salts, frames: 0, commits: 0, pages: 0, sum, newest: new Map() }
}

/** Reads the header of a log. @returns an index without frames; undefined if SQLite has written the log, or its header is damaged */
export const readOwnWal = (descriptor: number): FrameIndex | undefined => {
  const header = Buffer.alloc(WAL_HEADER.bytes)
  readSync(descriptor, header, 0, header.length, 0)
  const pageBytes = header.readUInt32BE(WAL_HEADER.pageSizeAt)
  const salts = header.toString('hex', WAL_HEADER.saltsAt, WAL_HEADER.sumAt)
  return header.equals(headerOf({ pageBytes, salts })) ? emptyFrameIndex(pageBytes, salts) : undefined
}

/**
 * Reads the frames that an index lacks, verifies their checksums, and adds each whole commit.
 * @param frames where to stop. `Infinity` takes all commits that are whole
 * @param onNote gets the note of each commit that has one
 * @returns whether the index has that many frames now
 */
export const indexFrames = (
  descriptor: number,
  index: FrameIndex,
  { frames, onNote }: { readonly frames: number; readonly onNote?: ((note: Buffer) => void) | undefined },
): boolean => {
  let [sum, pages, notes] = [index.sum, [] as number[], [] as Buffer[]]
  for (const frame of framesOf(descriptor, index, frames)) {
    const { page, pagesAfterCommit, isLeftOver } = parseFrame(index, frame)
    sum = sumOfFrame(sum, frame, true)
    if (isLeftOver || page === 0 || !isSameSum(sum, sumAt(frame, FRAME_HEADER.sumAt))) break
    pages.push(page)
    if (page === NOTE_PAGE && onNote) notes.push(Buffer.from(frame.subarray(FRAME_HEADER.bytes)))
    if (pagesAfterCommit === 0) continue
    advance(index, pages, { pages: pagesAfterCommit, sum })
    if (notes.length > 0) onNote?.(noteIn(Buffer.concat(notes)))
    ;[pages, notes] = [[], []]
  }
  return index.frames === frames
}

/**
 * Writes a commit behind the frames of an index, without a sync.
 * @throws the system's error. The log and the index are then as before
 */
export const appendCommit = (descriptor: number, index: FrameIndex, { pages, changed, note }: WalCommit): void => {
  const parts = [...(note ? framesOfNote(note, index.pageBytes) : []), ...changed]
  if (parts.length === 0 || pages < 1) throw new RangeError('a commit needs a frame, and a database needs a page')
  const [start, frameBytes] = [walBytes(index, index.frames), FRAME_HEADER.bytes + index.pageBytes]
  const from = index.frames === 0 ? 0 : start
  const bytes = Buffer.allocUnsafe(start - from + parts.length * frameBytes)
  if (from === 0) headerOf(index).copy(bytes)
  let { sum } = index
  for (const [at, { page, content }] of parts.entries()) {
    const frame = bytes.subarray(start - from + at * frameBytes).subarray(0, frameBytes)
    if (content.length !== index.pageBytes) throw new RangeError(`page ${page} has ${content.length} bytes`)
    writeFrame(frame, { page, pagesAfterCommit: at === parts.length - 1 ? pages : 0 }, content)
    frame.write(index.salts, FRAME_HEADER.saltsAt, 'hex')
    sum = sumOfFrame(sum, frame, true)
    writeSum(frame, FRAME_HEADER.sumAt, sum)
  }
  try {
    for (let done = 0; done < bytes.length; )
      done += writeSync(descriptor, bytes, done, bytes.length - done, from + done)
  } catch (error) {
    ftruncateSync(descriptor, from)
    throw error
  }
  const written = parts.map(({ page }) => page)
  advance(index, written, { pages, sum })
}

const advance = (index: FrameIndex, written: readonly number[], end: Pick<FrameIndex, 'pages' | 'sum'>): void => {
  for (const [at, page] of written.entries()) if (page !== NOTE_PAGE) index.newest.set(page, index.frames + at)
  index.frames += written.length
  index.commits += 1
  index.pages = end.pages
  index.sum = end.sum
}

/** The frames behind an index, until the file ends. They share their memory. */
function* framesOf(descriptor: number, index: FrameIndex, to: number): Generator<Buffer> {
  const frameBytes = FRAME_HEADER.bytes + index.pageBytes
  const perRead = Math.max(0, Math.min(to - index.frames, Math.ceil(READ_BYTES / frameBytes)))
  const piece = Buffer.allocUnsafe(perRead * frameBytes)
  for (let next = index.frames; next < to; next += perRead) {
    const read = readSync(descriptor, piece, 0, Math.min(perRead, to - next) * frameBytes, walBytes(index, next))
    for (let at = 0; at + frameBytes <= read; at += frameBytes) yield piece.subarray(at, at + frameBytes)
    if (read < piece.length) return
  }
}

const headerOf = ({ pageBytes, salts }: Pick<FrameIndex, 'pageBytes' | 'salts'>): Buffer => {
  const header = Buffer.alloc(WAL_HEADER.bytes)
  for (const [at, word] of FORMAT.entries()) header.writeUInt32BE(word, 4 * at)
  header.writeUInt32BE(pageBytes, WAL_HEADER.pageSizeAt)
  header.writeUInt32BE(OWN_MARK.value, OWN_MARK.at)
  header.write(salts, WAL_HEADER.saltsAt, 'hex')
  writeSum(header, WAL_HEADER.sumAt, sumOfHeader(header))
  return header
}

const writeSum = (target: Buffer, at: number, [first, second]: WalSum): void => {
  target.writeInt32BE(first, at)
  target.writeInt32BE(second, at + 4)
}

/** A note has its length first, and zeros up to the end of its last frame. */
const framesOfNote = (note: Uint8Array, pageBytes: number): WalCommit['changed'] => {
  const length = Math.ceil((NOTE_LENGTH_BYTES + note.length) / pageBytes)
  const bytes = Buffer.alloc(length * pageBytes)
  bytes.set(note, bytes.writeUInt32BE(note.length))
  return Array.from({ length }, (_, at) => ({
    page: NOTE_PAGE,
    content: bytes.subarray(at * pageBytes, (at + 1) * pageBytes),
  }))
}

const noteIn = (bytes: Buffer): Buffer => bytes.subarray(NOTE_LENGTH_BYTES, NOTE_LENGTH_BYTES + bytes.readUInt32BE())

import { randomBytes } from 'node:crypto'
import { closeSync, openSync, rmSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { type FrameIndex, readFramePage, readPiece, transferFailure } from '@dbcluster/base'
import { COPY_PIECE_BYTES } from '@dbcluster/protocol'
import { bytesOf, linkOrCopy, makePrivateDirectory } from '../internals/replica-files.js'

/** Each offer holds a descriptor, and the next fold of its replica copies the file. */
const OFFERS_MAX = 16
/** An offer ends if its receiver requests no piece for this long. */
const UNUSED_MS = 30_000

/** A state of a database: a SQLite file, and the first frames of its WAL. */
export interface Image {
  readonly path: string
  readonly wal?: { readonly path: string; readonly index: FrameIndex } | undefined
}

interface Held {
  readonly path: string
  readonly bytes: number
  readonly wal: (FrameIndex & { readonly descriptor: number }) | undefined
}

/**
 * The files that other nodes fetch from this one. An offer keeps its content while the replica takes deltas, is folded, or starts:
 * a WAL only grows, and a fold does not write into a file that has a second name.
 */
export class FileOffers {
  readonly #folder: string
  readonly #offers = new Map<string, Held & { readonly timer: NodeJS.Timeout }>()

  /** @param folder is on the disk of the replicas, and is emptied when the node starts */
  constructor(folder: string) {
    this.#folder = folder
  }

  /** A path for a file that is in transit. */
  async newPath(): Promise<string> {
    await makePrivateDirectory(this.#folder)
    return join(this.#folder, `newer-${randomBytes(16).toString('hex')}`)
  }

  /** Reads the first piece, and keeps the image if it has more. The caller has the replica's turn, and gives the index away. */
  async add(image: Image): Promise<{ readonly id: string; readonly bytes: number; readonly first: Uint8Array }> {
    const { index } = image.wal ?? {}
    const bytes = index === undefined ? bytesOf(image.path) : index.pages * index.pageBytes
    const path = bytes > COPY_PIECE_BYTES ? await this.newPath() : undefined
    const wal = image.wal && { ...image.wal.index, descriptor: openSync(image.wal.path, 'r') }
    const id = basename(path ?? '')
    try {
      const first = await pieceOf({ path: image.path, bytes, wal }, 0)
      if (path === undefined) return { id, bytes, first }
      if (this.#offers.size >= OFFERS_MAX) throw transferFailure('its source sends too many files')
      await linkOrCopy(image.path, path)
      this.#offers.set(id, { path, bytes, wal, timer: setTimeout(() => this.#end(id), UNUSED_MS).unref() })
      return { id, bytes, first }
    } finally {
      if (wal !== undefined && !this.#offers.has(id)) closeSync(wal.descriptor)
    }
  }

  /** Reads a piece. The last one ends the offer. @throws DbClusterError `CONFLICT` if it has ended */
  async read(id: string, offset: number): Promise<Uint8Array> {
    const offer = this.#offers.get(id)
    if (offer === undefined || offset % COPY_PIECE_BYTES !== 0) throw transferFailure('its source has no such piece')
    offer.timer.refresh()
    const piece = await pieceOf(offer, offset, () => this.#offers.has(id))
    if (offset + piece.length >= offer.bytes) this.#end(id)
    return piece
  }

  #end(id: string): void {
    const offer = this.#offers.get(id)
    if (offer === undefined) return
    this.#offers.delete(id)
    clearTimeout(offer.timer)
    try {
      if (offer.wal !== undefined) closeSync(offer.wal.descriptor)
      rmSync(offer.path, { force: true })
    } catch {
      // The next start of the node removes it.
    }
  }
}

const pieceOf = async ({ path, bytes, wal }: Held, offset: number, isOpen = () => true): Promise<Buffer> => {
  const piece = Buffer.alloc(Math.max(0, Math.min(COPY_PIECE_BYTES, bytes - offset)))
  const files = [{ name: basename(path), bytes: Math.min(bytes, bytesOf(path)) }]
  piece.set(await readPiece({ directory: dirname(path), files }, offset))
  if (!isOpen()) throw transferFailure('its source has no such piece')
  for (let at = 0; wal !== undefined && at < piece.length; at += wal.pageBytes) {
    const frame = wal.newest.get((offset + at) / wal.pageBytes + 1)
    if (frame !== undefined && !readFramePage(wal, frame, piece.subarray(at, at + wal.pageBytes)))
      throw transferFailure('the WAL of its source has lost a frame')
  }
  return piece
}

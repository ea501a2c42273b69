import { DATABASE_HEADER, diffPage, type FileChanges, journalModeBytes, withCommonHeader } from '@dbcluster/base'
import type { FilePages } from '../../file-pages.js'
import type { SqliteFile } from '../../wasm/file-system.js'
import { unreadable } from '../marked-pages.js'
import { ViewFailure } from '../view-failure.js'

/** The main file of a command's connection: the pages of a database, and on top of them those that one command has written. */
export class ChangedFile implements SqliteFile {
  bytes = 0
  readonly #pages: FilePages
  readonly #written = new Map<number, Uint8Array>()
  #maxBytes = 0

  constructor(pages: FilePages) {
    this.#pages = pages
  }

  /** Names the content, because each write of a node puts a random number into the header. */
  get header(): string {
    const header = Buffer.allocUnsafe(DATABASE_HEADER.bytes)
    this.read(header, 0)
    return withCommonHeader(header).toString('latin1')
  }

  /** Drops what was written, and shows the present pages. @param maxBytes the most that may be written from now on */
  reset(maxBytes = 0): void {
    this.#written.clear()
    this.bytes = this.#pages.bytes
    this.#maxBytes = maxBytes
  }

  /** With a write-ahead log, SQLite reads only pages and their beginnings. */
  read(target: Uint8Array, at: number): boolean {
    const page = this.#pageAt(at)
    const written = this.#written.get(page)
    if (written === undefined) this.#readBase(page, target)
    else target.set(written.subarray(0, target.length))
    return at < this.bytes
  }

  /** @throws ViewFailure `size` */
  write(source: Uint8Array, at: number): void {
    this.#written.set(this.#pageAt(at), Buffer.from(source))
    if (this.#written.size * this.#pages.pageBytes > this.#maxBytes)
      throw new ViewFailure('size', `more than ${this.#maxBytes} bytes`)
    this.bytes = Math.max(this.bytes, at + source.length)
  }

  truncate(bytes: number): void {
    this.bytes = bytes
    for (const page of this.#written.keys()) if (page >= this.#pageAt(bytes)) this.#written.delete(page)
  }

  /** What differs from the pages of the database. */
  changes(): FileChanges {
    const before = Buffer.allocUnsafe(this.#pages.pageBytes)
    const changed = [...this.#written]
      .sort(([a], [b]) => a - b)
      .flatMap(([page, after]) => diffPage(page, this.#readBase(page, before), after) ?? [])
    return { pages: this.bytes / this.#pages.pageBytes, changed }
  }

  #pageAt(at: number): number {
    const page = 1 + at / this.#pages.pageBytes
    if (!Number.isInteger(page)) throw new ViewFailure('unsupported', `SQLite has used the offset ${at}`)
    return page
  }

  #readBase(page: number, target: Uint8Array): Uint8Array {
    if ((page - 1) * this.#pages.pageBytes >= this.#pages.bytes) return target.fill(0)
    if (!this.#pages.readPage(page, target)) throw unreadable(this.#pages)
    // rqlited sets this mode when it opens a file.
    if (page === 1) target.set(journalModeBytes('wal'), DATABASE_HEADER.journalModeAt)
    return target
  }
}

import { closeSync, openSync, readSync, statSync, writeSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { crc32 } from 'node:zlib'
import { Connection } from './sqlite.js'

const PAGE_BYTES = 4_096
/** Changes that are fewer words apart share a range. */
const GAP_WORDS = 8

type Range = readonly [offset: number, base64: string]
/** Pages by their offsets. */
type PageMap = Map<number, Uint8Array>

/** The changed bytes of one write. */
export interface Changes {
  /** The size of the file afterwards. */
  readonly bytes: number
  readonly pages: readonly (readonly [at: number, checksum: number, ranges: readonly Range[]])[]
}

/** A database's file, and in memory the pages that have changed since its last sync. */
export class LoggedFile {
  readonly #path: string
  readonly #logged: PageMap = new Map()
  /** The pages of writes that wait for their entry. Only the next write sees them. */
  readonly #pending: PageMap = new Map()
  #loggedBytes: number
  #pendingBytes: number
  #descriptor: number | undefined
  #reader: Connection | undefined
  #writer: Connection | undefined

  constructor(path: string) {
    this.#path = path
    this.#loggedBytes = statSync(path).size
    this.#pendingBytes = this.#loggedBytes
  }

  get reader(): Connection {
    this.#reader ??= this.#connect(() => this.#loggedBytes)
    return this.#reader
  }

  get writer(): Connection {
    this.#writer ??= this.#connect(() => this.#pendingBytes, this.#pending)
    return this.#writer
  }

  /** Takes the pages that the writer has committed. @returns them, and a function that shows them to the reader */
  takeWrite(): { readonly changes: Changes; readonly onLogged: () => void } {
    const { written, bytes } = this.writer
    const pages = [...written]
    const changed = pages.map(([at, page]) => [at, crc32(page), rangesOf(this.#copyOf(at), page)] as const)
    written.clear()
    for (const [at, page] of pages) this.#pending.set(at, page)
    this.#pendingBytes = bytes
    const onLogged = (): void => {
      for (const [at, page] of pages) this.#logged.set(at, page)
      forget(this.#pending, pages)
      this.#loggedBytes = bytes
    }
    return { changes: { bytes, pages: changed }, onLogged }
  }

  /** Applies the write of another node. @throws Error if a page then differs from that node's */
  apply({ bytes, pages }: Changes): void {
    for (const [at, checksum, ranges] of pages) {
      const page = this.#copyOf(at)
      for (const [offset, base64] of ranges) page.write(base64, offset, 'base64')
      if (crc32(page) !== checksum) throw new Error(`the page at ${at} of ${this.#path} differs`)
      this.#logged.set(at, page)
    }
    this.#loggedBytes = bytes
  }

  /** Makes the logged pages durable in the file. */
  async sync(): Promise<void> {
    const [pages, file] = [[...this.#logged], await open(this.#path, 'r+')]
    for (const [at, page] of pages) writeSync(file.fd, page, 0, PAGE_BYTES, at)
    await file.datasync()
    await file.close()
    forget(this.#logged, pages)
  }

  /** Frees the connections and the descriptor. The next use opens them again. */
  close(): void {
    this.#reader?.end()
    this.#writer?.end()
    if (this.#descriptor !== undefined) closeSync(this.#descriptor)
    ;[this.#reader, this.#writer, this.#descriptor] = [undefined, undefined, undefined]
  }

  #connect(bytes: () => number, newer?: PageMap): Connection {
    return new Connection({
      get bytes() {
        return bytes()
      },
      read: (target, at) => this.#read(target, at, newer),
    })
  }

  #copyOf(at: number): Buffer {
    const page = Buffer.allocUnsafeSlow(PAGE_BYTES)
    this.#read(page, at, this.#pending)
    return page
  }

  #read(target: Uint8Array, at: number, newer: PageMap | undefined): void {
    const offset = at % PAGE_BYTES
    const page = newer?.get(at - offset) ?? this.#logged.get(at - offset)
    if (page !== undefined) return target.set(page.subarray(offset, offset + target.length))
    this.#descriptor ??= openSync(this.#path, 'r')
    target.fill(0, readSync(this.#descriptor, target, 0, target.length, at))
  }
}

/** Removes these pages, unless a later write has replaced them. */
const forget = (from: PageMap, pages: readonly (readonly [number, Uint8Array])[]): void => {
  for (const [at, page] of pages) if (from.get(at) === page) from.delete(at)
}

const rangesOf = (before: Uint8Array, after: Uint8Array): readonly Range[] => {
  const wordsOf = (page: Uint8Array): Int32Array => new Int32Array(page.buffer, page.byteOffset, PAGE_BYTES / 4)
  const [old, now, ranges] = [wordsOf(before), wordsOf(after), [] as Range[]]
  for (let last = 0; last < now.length; last += 1) {
    if (old[last] === now[last]) continue
    const first = last
    for (let next = last; next < now.length && next - last < GAP_WORDS; next += 1)
      if (old[next] !== now[next]) last = next
    ranges.push([
      4 * first,
      Buffer.from(after.buffer, after.byteOffset + 4 * first, 4 * (last + 1 - first)).toString('base64'),
    ])
  }
  return ranges
}
